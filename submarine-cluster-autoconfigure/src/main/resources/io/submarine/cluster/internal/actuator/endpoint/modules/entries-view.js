/** The view of the key-value store, with a tree of the keys and the selected entry. */

import { button, facts, h, isPresent, note } from './dom.js';
import { deleteEntry, editEntry, readEntry } from './entry-dialogs.js';
import { represent, storedBytes } from './entry-value.js';
import { bytes, number, rawName, showEntriesHint, text, time, visible } from './format.js';
import { PAGE_SIZE, Pages, panel, searchBox } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

const RESERVED = '_cluster/';

/** Returns the key prefixes that end with a slash, shortest first. The tree shows these prefixes as folders. */
const foldersOf = (key) => [...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index + 1));

/** Returns a name that sorts just before the given one, so that the page after that name starts with the given one. */
const justBefore = (name) => name.replace(/.$/su, (last) => `${String.fromCodePoint(Math.max(0, last.codePointAt(0) - 1))}\uffff`);

/** @param {App} app */
export function entriesView(app) {
	const head = h('div', { class: 'row' }, h('h2', {}, 'Entries'));
	if (app.settings.showEntries === 'NONE') {
		return h('section', { 'aria-label': 'Entries' }, head, h('div', { class: 'card' },
			note('Entries are hidden. Set ', showEntriesHint('keys'), ' to show their keys, or ', showEntriesHint('values'), ' to show their keys and values.')));
	}
	const tree = h('div', { class: 'card tree', onkeydown: moveInTree });
	tree.addEventListener('focusin', () => setTabStop(tree));
	const detail = h('div', { class: 'card entry', role: 'region', 'aria-label': 'Entry', tabindex: -1 });
	const open = new Map([['', new Pages()]]);
	const found = new Pages();

	/** The selected key and its folders, for as long as the tree has not yet turned to their pages. */
	let sought = [];

	const loadFolder = async (prefix) => {
		const pages = open.get(prefix);
		const read = () => app.read('tree', { prefix, after: pages?.after, limit: PAGE_SIZE });
		const child = sought.find((name) => name !== RESERVED && (foldersOf(name.slice(0, -1)).at(-1) ?? '') === prefix);
		if (child && child <= pages?.after) {
			pages.reset();
		}
		let page = await read();
		if (child && isPresent(page.next) && child > page.next) {
			pages?.reset(justBefore(child));
			page = await read();
		}
		// The endpoint omits the library's internal entries unless their prefix is requested, so add their folder to the root.
		const folders = prefix ? page.folders : [...page.folders, RESERVED];
		return { ...page, prefix, folders: await Promise.all(folders.map((folder) => (open.has(folder) ? loadFolder(folder) : { prefix: folder }))) };
	};
	const leaf = (entry, prefix) => h('li', { 'data-key': entry.key },
		h('a', { class: 'node', href: app.link({ ...app.route, key: entry.key }), 'aria-current': entry.key === app.route.key && 'true' },
			text(entry.key.slice(prefix.length)), h('small', {}, entry.expiresAt && ['expires ', time(entry.expiresAt), ', '], bytes(entry.bytes))));
	const toggle = (prefix) => {
		if (!open.delete(prefix)) {
			open.set(prefix, new Pages());
		}
		treePoller.refresh();
	};
	const branch = ({ prefix, folders, entries, next }) => [h('ul', {},
		folders.map((folder) => h('li', { 'data-key': folder.prefix },
			h('button', { type: 'button', class: 'node', 'aria-expanded': String(Boolean(folder.entries)), onclick: () => toggle(folder.prefix) },
				text(folder.prefix.slice(prefix.length)), folder.prefix === RESERVED && h('small', {}, 'internal')),
			folder.entries && branch(folder))),
		entries.map((entry) => leaf(entry, prefix))), open.get(prefix)?.controls(next, () => treePoller.refresh())];
	const matches = ({ entries, next }) => [entries.length ? h('ul', {}, entries.map((entry) => leaf(entry, ''))) : note('No key contains this text.'),
		found.controls(next, () => treePoller.refresh())];
	const loadTree = () => {
		const search = rawName(app.route.search ?? '');
		return search ? app.read('entries', { search, prefix: search.startsWith(RESERVED) && RESERVED, after: found.after, limit: PAGE_SIZE }) : loadFolder('');
	};
	const treePoller = panel(app, tree, loadTree, (page) => (page.folders ? branch(page) : matches(page)), () => {
		setTabStop(tree);
		const selected = sought.length > 0 && tree.querySelector('[aria-current]');
		if (selected && !selected.matches(':focus')) {
			tree.scrollTop += selected.getBoundingClientRect().top - tree.getBoundingClientRect().top - tree.clientHeight / 2;
		}
		sought = [];
	});

	const loadEntry = async () => {
		const { key } = app.route;
		return { key, entry: key && await readEntry(app, key) };
	};
	const entryPoller = panel(app, detail, loadEntry, ({ key, entry }) => (entry ? entryDetail(app, entry)
		: note(key ? ['No entry exists with the key ', text(key), '.'] : 'Select an entry.')));
	// Scroll the selected entry into view, because it is displayed below the tree on narrow screens.
	app.onKeyChange = async () => {
		const { key } = app.route;
		const path = key ? [...foldersOf(key), key] : [];
		path.filter((name) => name.endsWith('/') && !open.has(name)).forEach((folder) => open.set(folder, new Pages()));
		sought = path;
		treePoller.refresh();
		await entryPoller.refresh();
		detail.scrollIntoView({ block: 'nearest' });
	};
	if (app.route.key) {
		queueMicrotask(app.onKeyChange);
	}
	head.append(searchBox(app, 'Search keys', () => {
		found.reset();
		treePoller.refresh();
	}), app.writable ? button('New entry', () => editEntry(app, undefined, app.route.key?.startsWith(RESERVED) ? '' : foldersOf(app.route.key ?? '').at(-1))) : '');
	return h('section', { 'aria-label': 'Entries' }, head, h('div', { class: 'browser' }, tree, detail));
}

function entryDetail(app, entry) {
	const stored = storedBytes(entry);
	const value = isPresent(stored) ? represent(stored) : undefined;
	const reserved = entry.key.startsWith(RESERVED);
	return [h('h2', {}, text(entry.key)),
		facts({ Version: number(entry.version), 'Modified at revision': entry.modRevision, Size: bytes(entry.bytes), Format: value?.format, Lease: entry.leaseId,
			Expires: entry.expiresAt ? time(entry.expiresAt) : entry.leaseId ? 'With its lease' : 'Never' }),
		value ? h('pre', { tabindex: 0 }, visible(value.content)) : note('Values are hidden. Set ', showEntriesHint('values'), ' to show them.'),
		app.writable && (reserved ? note('This entry is managed by the library and cannot be edited or deleted.')
			: h('div', { class: 'row' }, button(value ? 'Edit' : 'Replace', () => editEntry(app, entry)), button('Delete', () => deleteEntry(app, entry))))];
}

/** Makes the tree a single tab stop, so that the selected entry's buttons are only a few key presses away. The arrow keys move within the tree. */
function setTabStop(tree) {
	const stop = tree.querySelector('.node:focus') ?? tree.querySelector('[aria-current]') ?? tree.querySelector('.node');
	tree.querySelectorAll('.node').forEach((node) => node.setAttribute('tabindex', node === stop ? 0 : -1));
}

function moveInTree(event) {
	const nodes = [...event.currentTarget.querySelectorAll('.node')];
	const { target } = event;
	const index = nodes.indexOf(target);
	const expanded = target.getAttribute('aria-expanded');
	const move = index >= 0 && !event.altKey && {
		ArrowDown: () => nodes[index + 1]?.focus(),
		ArrowUp: () => nodes[index - 1]?.focus(),
		ArrowRight: () => expanded === 'false' && target.click(),
		ArrowLeft: () => (expanded === 'true' ? target.click() : target.closest('ul').closest('.tree li')?.firstChild.focus()),
		Home: () => nodes[0].focus(),
		End: () => nodes.at(-1).focus(),
	}[event.key];
	if (move) {
		event.preventDefault();
		move();
	}
}

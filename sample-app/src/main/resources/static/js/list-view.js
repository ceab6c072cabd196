import { el, icon, iconButton, rescueFocus } from './dom.js';

/** Builds a folder tree from the notes by splitting their names at slashes. */
function tree(notes) {
	const root = { folders: new Map(), notes: [], all: [], path: '' };
	for (const note of notes) {
		const parts = note.name.split('/');
		let folder = root;
		for (const part of parts.slice(0, -1)) {
			const path = folder.path ? `${folder.path}/${part}` : part;
			if (!folder.folders.has(part)) {
				folder.folders.set(part, { folders: new Map(), notes: [], all: [], path });
			}
			folder = folder.folders.get(part);
			folder.all.push(note);
		}
		folder.notes.push({ ...note, title: parts.at(-1) });
	}
	return root;
}

const byText = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' }).compare;

/** Renders the sidebar, which shows the folder tree of notes and the trash. */
export class ListView {

	#notebook;
	#actions;
	#closed = new Set();
	#element = document.getElementById('list');
	#search = document.getElementById('search');

	constructor(notebook, actions) {
		this.#notebook = notebook;
		this.#actions = actions;
		notebook.addEventListener('list', () => this.show());
		notebook.addEventListener('note', () => this.#mark());
		this.#search.addEventListener('input', () => this.show());
		this.show();
	}

	show() {
		const wanted = this.#search.value.trim().toLowerCase();
		const found = [...this.#notebook.list.values()].filter((note) => note.name.toLowerCase().includes(wanted));
		const focused = document.activeElement;
		const trash = found.filter((note) => note.trashed);
		this.#element.replaceChildren(
			this.#folder(tree(found.filter((note) => !note.trashed)), false),
			...(found.length ? [] : [el('p', { className: 'hint', textContent: this.#emptyText(wanted) })]),
			...(trash.length ? [this.#trash(trash)] : []));
		this.#mark();
		this.#actions.shown();
		rescueFocus(focused, this.#element.querySelector(`[data-key="${CSS.escape(focused.dataset.key ?? '')}"]`) ?? this.#element);
	}

	#emptyText(wanted) {
		if (!this.#notebook.loaded) {
			return 'Loading the notes.';
		}
		return wanted ? 'No notes match your search.' : 'No notes yet.';
	}

	#mark() {
		for (const link of this.#element.querySelectorAll('a')) {
			if (link.hash === location.hash) {
				link.setAttribute('aria-current', 'true');
			}
			else {
				link.removeAttribute('aria-current');
			}
		}
	}

	#trash(notes) {
		return this.#group('trash:', [icon('trash'), `Trash (${notes.length})`],
			[iconButton('erase', 'Empty the trash', () => this.#actions.emptyTrash(notes), { 'data-writes': '' })],
			this.#folder(tree(notes), true), true);
	}

	#folder(folder, trashed) {
		const folders = [...folder.folders].sort(([a], [b]) => byText(a, b));
		const notes = folder.notes.sort((a, b) => byText(a.title, b.title));
		return el('ul', {},
			...folders.map(([name, inner]) => el('li', {},
				this.#group(`${trashed}:${inner.path}`, [icon('folder'), el('span', { textContent: name, title: name })], this.#folderButtons(inner, trashed), this.#folder(inner, trashed)))),
			...notes.map((note) => el('li', {},
				el('a', { href: `#${note.id}`, textContent: note.title, title: note.name, 'data-key': note.id }))));
	}

	#folderButtons({ path, all }, trashed) {
		const button = (name, label, action) => iconButton(name, label, () => action(path, all), { 'data-writes': '', 'data-key': `${name}:${path}` });
		return trashed
			? [button('restore', `Restore folder ${path}`, this.#actions.restoreFolder),
				button('erase', `Permanently delete folder ${path}`, this.#actions.removeFolder)]
			: [button('rename', `Rename folder ${path}`, this.#actions.renameFolder),
				button('trash', `Move folder ${path} to the trash`, this.#actions.trashFolder)];
	}

	#group(key, title, buttons, content, closedAtFirst = false) {
		// A search opens all folders, without changing which of them are open afterwards.
		const searching = Boolean(this.#search.value.trim());
		const closed = !searching && this.#closed.has(key) !== closedAtFirst;
		const details = el('details', { open: !closed }, el('summary', { 'data-key': key }, ...title), content);
		details.addEventListener('toggle', () => {
			if (!searching) {
				this.#closed[details.open === closedAtFirst ? 'add' : 'delete'](key);
			}
		});
		return el('div', { className: 'group' }, details, el('span', { className: 'buttons' }, ...buttons));
	}

}

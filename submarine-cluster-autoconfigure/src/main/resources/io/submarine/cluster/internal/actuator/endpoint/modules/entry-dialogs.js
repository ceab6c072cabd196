/** The dialogs that create, edit and delete an entry. Each change is conditional on a revision that the dialog has shown. */

import { confirmOperation } from './dialog.js';
import { button, field, h, isPresent, show } from './dom.js';
import { request } from './endpoint.js';
import { bytesOf, convert, represent, storedBytes, textOf } from './entry-value.js';
import { problem, text, visible } from './format.js';
import { Poller } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/** @typedef {{ key: string, version: number, modRevision: number | string, value?: string, valueBase64?: string }} Entry */

/**
 * Reads one entry from this instance's copy of the data.
 * @param {App} app
 * @param {string} key
 * @returns {Promise<Entry | undefined>}
 */
export async function readEntry(app, key, cluster = app.cluster) {
	const [first] = (await request(`/${encodeURIComponent(cluster)}/entries`, { prefix: key, limit: 1 })).entries;
	return first?.key === key ? first : undefined;
}

/** The field for a value and the choice of its format. Changing the format converts the content. */
function valueEditor(stored) {
	/** @type {import('./entry-value.js').Representation} */
	let shown = isPresent(stored) ? represent(stored) : { format: 'JSON', content: '', compact: true };
	const value = h('textarea', { rows: 12, spellcheck: 'false', autocapitalize: 'off' }, shown.content);
	const refusal = h('div', { role: 'alert' });
	const current = () => ({ ...shown, content: value.value });
	const format = h('select', { onchange: () => {
		try {
			shown = convert(current(), format.value);
			value.value = shown.content;
			show(refusal);
		}
		catch (error) {
			format.value = shown.format;
			show(refusal, problem(error));
		}
	} }, ['JSON', 'Text', 'Base64'].map((name) => h('option', { selected: name === shown.format }, name)));
	const holds = (encoded) => {
		try {
			return bytesOf(current()) === encoded;
		}
		catch {
			return false;
		}
	};
	return { current, holds, fields: [field('Format', format), refusal, field('Value', value)] };
}

/**
 * Opens the dialog that edits an entry or, without an entry, creates one. The dialog watches the entry. It can therefore show a
 * concurrent change, and it can tell that a save has succeeded even if the response was lost.
 * @param {App} app
 * @param {Entry | undefined} entry
 * @param {string} [folder] the beginning of a new entry's key
 */
export function editEntry(app, entry, folder = '') {
	const { cluster } = app;
	const original = entry && storedBytes(entry);
	const editor = valueEditor(original);
	const keyField = h('input', { value: folder, required: true, spellcheck: 'false', autocapitalize: 'off' });
	const key = () => entry?.key ?? keyField.value;
	const conflict = h('div', { class: 'conflict', role: 'status' });
	const condition = h('span', {});

	/** The state of the entry that the user has agreed to replace. The revision of an absent entry is 0. */
	let base = { key: key(), ...entry, modRevision: entry?.modRevision ?? 0 };
	const expected = () => (base.key === key() ? base.modRevision : 0);
	const showCondition = () => show(condition, expected() ? `The value is saved only if the entry is still at version ${base.version}. The entry keeps its expiry time and lease.`
		: 'The entry is created only if the key does not exist yet.');

	/** The keys and values that were sent. */
	const attempts = new Set();
	let watched = entry?.key;

	const { dialog, finish, isUnsettled, clearFailure } = confirmOperation(app, {
		operation: 'put', action: 'Save', title: entry ? ['Update ', text(entry.key), '?'] : 'Create an entry?',
		content: [!entry && field('Key', keyField), editor.fields, conflict,
			h('small', {}, condition, ' All instances see the new value immediately, so it must match the type that your application expects.')],
		parameters: () => {
			const draft = editor.current();
			const valueBase64 = bytesOf(draft);
			watched = key();
			attempts.add(`${valueBase64} ${watched}`);
			return { key: watched, modRevision: String(expected()), ...(draft.format === 'JSON' ? { value: textOf(draft) } : { valueBase64 }) };
		},
		unnecessary: () => !conflict.hasChildNodes() && expected() !== 0 && editor.holds(storedBytes(base)) && 'The value is unchanged, so nothing was saved.',
		dirty: () => !editor.holds(original ?? '') || keyField.value !== folder,
		check: () => watcher.refresh(),
		done: () => entry || app.go({ view: 'entries', key: key() }),
	});

	const compare = (stored) => {
		// Behind a load balancer, the response may come from an instance that has not applied the expected revision yet.
		if (stored ? BigInt(stored.modRevision) <= BigInt(expected()) : !expected()) {
			show(conflict);
			return;
		}
		const value = stored && storedBytes(stored);
		const own = attempts.has(`${value} ${key()}`);
		if (own && editor.holds(value)) {
			finish(`The entry '${stored.key}' has your value, as version ${stored.version}.`);
			return;
		}
		show(conflict, h('p', {}, h('b', {}, !stored ? 'The entry no longer exists.' : own ? `The value that you saved earlier is stored as version ${stored.version}.` : `The entry now has version ${stored.version}.`),
			stored && !own && isUnsettled() && !isPresent(value) && ' This may be the value that you tried to save.'),
		isPresent(value) && h('pre', { tabindex: 0 }, visible(represent(value).content)),
		h('div', {}, button(stored ? 'Overwrite it with my value' : 'Create it with my value', () => {
			base = { key: key(), ...stored, modRevision: stored?.modRevision ?? 0 };
			show(conflict);
			showCondition();
			clearFailure();
			dialog.querySelector('form').requestSubmit();
		})));
	};
	const watcher = new Poller(app, dialog, async () => ({ name: watched, stored: watched && await readEntry(app, watched, cluster) }),
		(seen) => seen && (seen.name && seen.name === key() ? compare(seen.stored) : show(conflict)));
	keyField.oninput = () => {
		show(conflict);
		showCondition();
	};
	showCondition();
}

/**
 * @param {App} app
 * @param {Entry} entry
 */
export function deleteEntry(app, { key, version, modRevision }) {
	const { cluster } = app;
	let sent = false;
	const { dialog, finish } = confirmOperation(app, {
		operation: 'delete', action: 'Delete', dangerous: true, title: ['Delete ', text(key), '?'],
		content: h('p', {}, `The entry is deleted only if it is still at version ${version}. This cannot be undone.`),
		parameters: () => ({ key, modRevision: String(modRevision) }),
		check: () => {
			sent = true;
			return watcher.refresh();
		},
	});
	const watcher = new Poller(app, dialog, async () => sent && !await readEntry(app, key, cluster), (gone) => gone && finish(`The entry '${key}' no longer exists.`));
}

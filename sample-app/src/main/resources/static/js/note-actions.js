import { confirm, toast } from './dialogs.js';

export const newId = () => crypto.randomUUID?.() ?? Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Waits for a request and returns its result. If the request fails, shows the error in a notification and returns null. */
export async function attempt(promise) {
	try {
		return await promise;
	}
	catch (error) {
		toast(error.message);
		return null;
	}
}

/** Creates the handlers for user actions on the open note. */
export function noteActions(connection, notebook, create) {
	const ask = (op, data = {}) => attempt(connection.request(op, { noteId: notebook.note.id, ...data }));
	return {
		create,
		rename: (name) => name.trim() && name !== notebook.note.name && ask('RENAME_NOTE', { name }),
		copy: async () => {
			const copied = await ask('CLONE_NOTE', { newId: newId() });
			if (copied) {
				location.hash = copied.noteId;
			}
		},
		clearAll: () => ask('PARAGRAPH_CLEAR_ALL_OUTPUT'),
		trash: () => ask('REMOVE_NOTE_TO_TRASH'),
		restore: () => ask('RESTORE_NOTE'),
		erase: async () => {
			const { name } = notebook.note;
			if (await confirm('Delete permanently?', `The note “${name}” will be deleted. This cannot be undone.`, 'Delete')) {
				await ask('DEL_NOTE');
			}
		},
		save: () => {
			const { name, paragraphs } = notebook.note;
			const content = { name, paragraphs: paragraphs.map(({ text, status, result }) => ({ text, status, result })) };
			const url = URL.createObjectURL(new Blob([JSON.stringify(content, null, 2)], { type: 'application/json' }));
			const link = Object.assign(document.createElement('a'), { href: url, download: `${name.replaceAll('/', '-')}.json` });
			link.click();
			URL.revokeObjectURL(url);
		},
	};
}

/** Creates the handlers for user actions on a paragraph of the open note. */
export function paragraphActions(connection, notebook, noteView) {
	const ask = (op, view, data = {}) => attempt(connection.request(op, { noteId: notebook.note.id, paragraphId: view.id, ...data }));
	const place = (view) => notebook.note.paragraphs.findIndex(({ id }) => id === view.id);
	const insert = async (index, text = '') => {
		const paragraphId = newId();
		noteView().focus(paragraphId);
		await attempt(connection.request('INSERT_PARAGRAPH', { noteId: notebook.note.id, paragraphId, index, text }));
	};
	const move = (view, by) => {
		const index = place(view) + by;
		return index >= 0 && index < notebook.note.paragraphs.length && ask('MOVE_PARAGRAPH', view, { index });
	};
	const run = async (view) => {
		await view.draft.save();
		return view.draft.state === 'saved' && !view.runs && ask('RUN_PARAGRAPH', view);
	};
	return {
		run,
		runOrCancel: (view) => (view.runs ? ask('CANCEL_PARAGRAPH', view) : run(view)),
		runAndGoOn: (view) => {
			const next = noteView().views[place(view) + 1];
			next ? next.text.focus() : insert(place(view) + 1);
			return run(view);
		},
		up: (view) => move(view, -1),
		down: (view) => move(view, 1),
		insert,
		insertBelow: (view) => insert(place(view) + 1),
		clear: (view) => ask('PARAGRAPH_CLEAR_OUTPUT', view),
		remove: async (view) => {
			if (!view.text.value.trim() || await confirm('Remove the paragraph?', 'The paragraph and its text will be deleted. This cannot be undone.', 'Remove')) {
				view.draft.forget();
				await ask('PARAGRAPH_REMOVE', view);
			}
		},
		putBack: async (view) => {
			const text = view.text.value;
			if (notebook.note) {
				noteView().drop(view);
				await insert(notebook.note.paragraphs.length, text);
			}
			else {
				const name = 'Restored paragraph';
				const made = await attempt(connection.request('IMPORT_NOTE', { newId: newId(), note: { name, paragraphs: [{ text }] } }));
				if (made) {
					location.hash = made.noteId;
				}
			}
		},
		letGo: (view) => noteView().drop(view),
	};
}

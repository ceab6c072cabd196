import { confirm, toast } from './dialogs.js';

export const newId = () => crypto.randomUUID?.() ?? Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');

/**
 * Waits for a request and returns its result. If the request fails, shows the error in a notification and returns null.
 * The optional text replaces the server's message if the request was refused because of another user's change.
 */
export async function attempt(promise, conflictText) {
	try {
		return await promise;
	}
	catch (error) {
		toast((error.data?.revision && conflictText) || error.message);
		return null;
	}
}

/** Wraps an action so that it is ignored while an earlier call is in progress. */
export function oneAtATime(action) {
	let running = null;
	return (...values) => running ??= action(...values).finally(() => running = null);
}

/** Opens and focuses the note that a request has created, if the request has succeeded. */
export function openCreated(created) {
	if (created) {
		location.hash = created.noteId;
		document.getElementById('note').focus({ preventScroll: true });
	}
}

/** Creates the handlers for user actions on the open note. */
export function noteActions(connection, notebook, noteView, create) {
	const ask = (op, data = {}) => attempt(connection.request(op, { noteId: notebook.id, ...data }));
	return {
		create,
		newId,
		copy: oneAtATime(async () => {
			const noteId = notebook.id;
			const drafts = [noteView().name, ...noteView().views].map(({ draft }) => draft);
			await Promise.all(drafts.map((draft) => draft.save()));
			if (drafts.some(({ state }) => state !== 'saved')) {
				toast('The note was not copied because it has unsaved text.');
				return;
			}
			openCreated(await ask('CLONE_NOTE', { noteId, newId: newId() }));
		}),
		clearAll: () => ask('PARAGRAPH_CLEAR_ALL_OUTPUT'),
		trash: () => ask('REMOVE_NOTE_TO_TRASH'),
		restore: () => ask('RESTORE_NOTE'),
		erase: async () => {
			const { id: noteId, revision, note: { name } } = notebook;
			if (await confirm('Delete permanently?', `The note “${name}” will be deleted. This cannot be undone.`, 'Delete')) {
				await attempt(connection.request('DEL_NOTE', { noteId, revision }), `The note “${name}” was not deleted because someone has changed or restored it.`);
			}
		},
		save: () => {
			const { name, paragraphs } = notebook.note;
			const content = { name, paragraphs: noteView().views.map(({ draft }) => {
				const { status, result } = paragraphs.find(({ id }) => id === draft.id) ?? {};
				return { text: draft.text, status, result };
			}) };
			const url = URL.createObjectURL(new Blob([JSON.stringify(content, null, 2)], { type: 'application/json' }));
			const link = Object.assign(document.createElement('a'), { href: url, download: `${name.replaceAll('/', '-')}.json` });
			link.click();
			URL.revokeObjectURL(url);
		},
	};
}

/** Creates the handlers for user actions on a paragraph of the open note. */
export function paragraphActions(connection, notebook, noteView) {
	const request = (op, { draft }, data = {}) => connection.request(op, { noteId: draft.noteId, paragraphId: draft.id, ...data });
	const ask = (op, view, data) => attempt(request(op, view, data));
	const place = (view) => noteView().views.indexOf(view);
	const insertBelow = (view) => noteView().insert(place(view) + 1);
	const discard = (draft) => noteView().discard(draft);
	const move = (view, by) => {
		const index = noteView().storedIndex(place(view)) + by;
		return index >= 0 && index < notebook.note.paragraphs.length && ask('MOVE_PARAGRAPH', view, { index });
	};
	const restoreNote = oneAtATime(async () => {
		const { name, views } = noteView();
		const shown = new Map([name, ...views].map(({ draft }) => [draft, draft.text]));
		const note = { name: name.draft.text.trim() || 'Restored note', paragraphs: views.map(({ draft }) => ({ text: draft.text })) };
		const created = await attempt(connection.request('IMPORT_NOTE', { newId: newId(), note }));
		if (created) {
			// The new note lacks any text that was typed during the request, so that text remains unsaved.
			[...shown].filter(([draft, text]) => draft.text === text).forEach(([draft]) => discard(draft));
		}
		openCreated(created);
	});
	const run = async (view) => {
		await view.draft.save();
		if (view.draft.state !== 'saved' || !connection.canWrite) {
			toast(`The paragraph was not run because ${connection.canWrite ? 'its text has not been saved' : 'the cluster is unavailable'}.`);
			return false;
		}
		return view.runs || ask('RUN_PARAGRAPH', view, { newId: newId() });
	};
	return {
		run,
		runOrCancel: (view) => (view.runs ? ask('CANCEL_PARAGRAPH', view) : run(view)),
		runAndGoOn: (view) => {
			const next = noteView().views[place(view) + 1];
			next ? next.text.focus() : insertBelow(view);
			return run(view);
		},
		up: (view) => move(view, -1),
		down: (view) => move(view, 1),
		insertBelow,
		discard,
		clear: (view) => ask('PARAGRAPH_CLEAR_OUTPUT', view),
		remove: async (view) => {
			const { draft } = view;
			await draft.save();
			const { revision, text, conflict } = draft;
			if ((text.trim() || conflict) && !await confirm('Remove the paragraph?', 'The paragraph and its text will be deleted. This cannot be undone.', 'Remove')) {
				return;
			}
			const stored = !draft.isNew && draft.conflict?.text !== null;
			if (!stored || await attempt(request('PARAGRAPH_REMOVE', view, { revision }), 'The paragraph was not removed because someone has changed its text.')) {
				discard(draft);
			}
		},
		putBack: (draft) => (notebook.note ? draft.reinsert() : restoreNote()),
	};
}

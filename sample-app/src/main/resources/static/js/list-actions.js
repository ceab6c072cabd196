import { MAX_MESSAGE } from './connection.js';
import { ask, confirm, toast } from './dialogs.js';
import { attempt, newId, openCreated } from './note-actions.js';

const FOLDERS = 'Use slashes to create folders, for example “Reports/2026/May”.';

const count = (notes) => (notes.length === 1 ? '1 note' : `${notes.length} notes`);

/** Returns the note in an exported file, or null if the file has a different structure. */
async function readNote(file) {
	try {
		const { name, paragraphs } = JSON.parse(await file.text());
		return typeof name === 'string' && paragraphs.every(({ text }) => typeof text === 'string') ? { name, paragraphs } : null;
	}
	catch {
		return null;
	}
}

/**
 * Creates the handlers for user actions on the note list and its folders. A handler that receives notes affects only
 * those notes, which are the ones that the list shows.
 */
export function listActions(connection, notebook) {
	const request = (op, data) => attempt(connection.request(op, data));
	const ids = (notes) => notes.map(({ id }) => id);
	const erase = async (op, title, notes, folder) => {
		const revision = notebook.listRevision;
		if (await confirm(title, `${count(notes)} will be deleted. This cannot be undone.`, 'Delete', notes.map(({ name }) => name))) {
			const done = await request(op, { folder, noteIds: ids(notes), revision });
			if (done && done.notes < notes.length) {
				toast(`Deleted ${done.notes} of ${count(notes)}. The others had just been changed or were already deleted.`);
			}
		}
	};
	const inFolder = (folder) => [...notebook.list.values()].filter(({ name }) => name.startsWith(`${folder}/`));
	const rename = async (folder, name, notes, merge = false) => {
		try {
			return await connection.request('FOLDER_RENAME', { folder, name, noteIds: ids(notes), merge });
		}
		catch (error) {
			if (error.data?.exists && await confirm('Merge the folders?', `The folder “${name}” already exists. Merging moves ${count(notes)} from “${folder}” into it.`, 'Merge')) {
				return rename(folder, name, notes, true);
			}
			throw error;
		}
	};
	return {
		/** Resolves with the ID of the new note, or with undefined if the user cancels. */
		create: async () => {
			// All attempts use one ID, because an attempt that seems to have failed may have created the note.
			const id = newId();
			const created = await ask('New note', '', 'Create', FOLDERS, (name) => connection.request('NEW_NOTE', { newId: id, name }));
			openCreated(created);
			return created?.noteId;
		},
		load: async (file) => {
			const tooLarge = file.size > MAX_MESSAGE;
			const note = tooLarge ? null : await readNote(file);
			if (note) {
				openCreated(await request('IMPORT_NOTE', { newId: newId(), note }));
			}
			else {
				toast(`“${file.name}” could not be imported because it is ${tooLarge ? `larger than ${MAX_MESSAGE} bytes` : 'not an exported note'}.`);
			}
		},
		renameFolder: async (folder) => {
			const notes = inFolder(folder);
			const renamed = await ask('Rename folder', folder, 'Rename', `The folder contains ${count(notes)}, including any in the trash. ${FOLDERS}`,
				(name) => name !== folder && rename(folder, name, notes));
			const added = inFolder(folder).filter(({ id }) => !ids(notes).includes(id));
			if (renamed && added.length) {
				toast(`The folder “${folder}” still contains ${count(added)} that someone has added in the meantime.`);
			}
		},
		trashFolder: (folder, notes) => request('MOVE_FOLDER_TO_TRASH', { folder, noteIds: ids(notes) }),
		restoreFolder: (folder, notes) => request('RESTORE_FOLDER', { folder, noteIds: ids(notes) }),
		removeFolder: (folder, notes) => erase('REMOVE_FOLDER', 'Delete permanently?', notes, folder),
		emptyTrash: (notes) => erase('EMPTY_TRASH', 'Delete from the trash?', notes),
	};
}

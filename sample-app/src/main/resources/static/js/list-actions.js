import { ask, confirm, toast } from './dialogs.js';
import { attempt, newId } from './note-actions.js';

const FOLDERS = 'Use slashes to create folders, for example “Reports/2026/May”.';

/** Creates the handlers for user actions on the note list and its folders. */
export function listActions(connection) {
	const request = (op, data) => attempt(connection.request(op, data));
	const open = (made) => {
		if (made) {
			location.hash = made.noteId;
		}
	};
	return {
		create: async () => {
			const name = await ask('New note', '', 'Create', FOLDERS);
			if (name) {
				open(await request('NEW_NOTE', { newId: newId(), name }));
			}
		},
		load: async (file) => {
			try {
				open(await request('IMPORT_NOTE', { newId: newId(), note: JSON.parse(await file.text()) }));
			}
			catch {
				toast(`“${file.name}” could not be imported because it is not an exported note.`);
			}
		},
		renameFolder: async (folder) => {
			const name = await ask('Rename folder', folder, 'Rename', FOLDERS);
			if (name && name !== folder) {
				await request('FOLDER_RENAME', { folder, name });
			}
		},
		trashFolder: (folder) => request('MOVE_FOLDER_TO_TRASH', { folder }),
		restoreFolder: (folder) => request('RESTORE_FOLDER', { folder }),
		removeFolder: async (folder) => {
			if (await confirm('Delete permanently?', `All notes from the folder “${folder}” that are in the trash will be deleted. This cannot be undone.`, 'Delete')) {
				await request('REMOVE_FOLDER', { folder });
			}
		},
		emptyTrash: async () => {
			if (await confirm('Empty the trash?', 'All notes in the trash will be deleted. This cannot be undone.', 'Delete all')) {
				await request('EMPTY_TRASH');
			}
		},
	};
}

import { Connection } from './connection.js';
import { ignoreDoubleClicks, rescueFocus } from './dom.js';
import { Drafts } from './drafts.js';
import { listActions } from './list-actions.js';
import { ListView } from './list-view.js';
import { noteActions, oneAtATime, paragraphActions } from './note-actions.js';
import { NoteView } from './note-view.js';
import { Notebook } from './notebook.js';
import { disableWrites, showStatus } from './status-view.js';
import { showUnsaved } from './unsaved-view.js';

const connection = new Connection();
const notebook = new Notebook(connection);
const drafts = new Drafts(connection);
const shown = () => disableWrites(connection);

const list = listActions(connection, notebook);
new ListView(notebook, { ...list, shown });

const create = async () => {
	const noteId = await list.create();
	if (noteId) {
		view.editWhenShown(noteId);
	}
};
const paragraph = paragraphActions(connection, notebook, () => view);
const view = new NoteView(drafts, notebook, {
	...noteActions(connection, notebook, () => view, create),
	paragraph,
	runAll: oneAtATime(async () => {
		for (const each of [...view.views]) {
			if (!await paragraph.run(each)) {
				return;
			}
		}
	}),
	shown,
});
showStatus(connection, {
	readOnly: 'The notebook is read-only',
	outage: 'The notes shown here may be out of date. Your edits are kept in this tab, and will be saved when the cluster recovers.',
	disconnected: 'Your edits are kept in this tab.',
	forbidden: 'Your user cannot use the notebook. Log in as a writer or an operator.',
});
showUnsaved(drafts, notebook);
ignoreDoubleClicks();

// Following the link would replace the note's ID in the URL fragment, and close the note.
document.getElementById('skip').addEventListener('click', (event) => {
	event.preventDefault();
	document.getElementById('note').focus();
});

const menu = document.getElementById('menu');
const showMenu = (open) => {
	const focused = document.activeElement;
	document.documentElement.classList.toggle('menu-open', open);
	menu.setAttribute('aria-expanded', open);
	rescueFocus(focused);
};
menu.addEventListener('click', () => showMenu(menu.getAttribute('aria-expanded') !== 'true'));
// The link to the open note does not change the URL fragment.
document.getElementById('list').addEventListener('click', ({ target }) => target.closest('a') && showMenu(false));

document.getElementById('new-note').addEventListener('click', create);
const file = document.getElementById('file');
document.getElementById('import').addEventListener('click', () => file.click());
file.addEventListener('change', async () => {
	if (file.files.length) {
		await list.load(file.files[0]);
		file.value = '';
	}
});

/**
 * Opens the note whose ID is in the URL fragment. Keeping the ID there lets users bookmark and share notes, and
 * use the Back button.
 */
const openNamed = () => {
	showMenu(false);
	notebook.open(location.hash.slice(1) || null);
};
addEventListener('hashchange', openNamed);
openNamed();

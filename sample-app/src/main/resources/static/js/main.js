import { Connection } from './connection.js';
import { Drafts } from './drafts.js';
import { listActions } from './list-actions.js';
import { ListView } from './list-view.js';
import { noteActions, paragraphActions } from './note-actions.js';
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

const paragraph = paragraphActions(connection, notebook, drafts, () => view);
const view = new NoteView(drafts, notebook, {
	...noteActions(connection, notebook, () => view, list.create),
	paragraph,
	runAll: async () => {
		for (const each of [...view.views]) {
			if (!await paragraph.run(each)) {
				return;
			}
		}
	},
	shown,
});
showStatus(connection);
showUnsaved(drafts, notebook);

// Following the link would replace the note's ID in the URL fragment, and close the note.
document.getElementById('skip').addEventListener('click', (event) => {
	event.preventDefault();
	document.getElementById('note').focus();
});

const menu = document.getElementById('menu');
const showMenu = (open) => {
	document.documentElement.classList.toggle('menu-open', open);
	menu.setAttribute('aria-expanded', open);
};
menu.addEventListener('click', () => showMenu(menu.getAttribute('aria-expanded') !== 'true'));

document.getElementById('new-note').addEventListener('click', list.create);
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

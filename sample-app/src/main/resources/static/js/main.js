import { Connection } from './connection.js';
import { listActions } from './list-actions.js';
import { ListView } from './list-view.js';
import { noteActions, paragraphActions } from './note-actions.js';
import { NoteView } from './note-view.js';
import { Notebook } from './notebook.js';
import { disableWrites, showStatus } from './status-view.js';

const connection = new Connection();
const notebook = new Notebook(connection);
const shown = () => disableWrites(connection);

const list = listActions(connection);
new ListView(notebook, { ...list, shown });

const paragraph = paragraphActions(connection, notebook, () => view);
const view = new NoteView(connection, notebook, {
	...noteActions(connection, notebook, list.create),
	paragraph,
	append: () => paragraph.insert(notebook.note.paragraphs.length),
	runAll: async () => {
		for (const each of view.views) {
			await paragraph.run(each);
		}
	},
	shown,
});
showStatus(connection);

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

/** Warns the user before leaving the page if any paragraph has unsaved text. */
addEventListener('beforeunload', (event) => {
	if (view.views.some(({ draft }) => draft.state !== 'saved')) {
		event.preventDefault();
	}
});

/**
 * Opens the note whose ID is in the URL fragment. Keeping the ID there lets users bookmark and share notes, and
 * use the Back button.
 */
const openNamed = () => {
	showMenu(false);
	notebook.open(decodeURIComponent(location.hash.slice(1)) || null);
};
addEventListener('hashchange', openNamed);
openNamed();

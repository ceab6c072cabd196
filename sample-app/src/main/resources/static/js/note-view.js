import { arrange, el, iconButton, rescueFocus } from './dom.js';
import { DraftView } from './draft-view.js';
import { NAME } from './draft.js';
import { ParagraphView } from './paragraph-view.js';

const EMPTY = {
	closed: ['Notes that survive a server failure', 'Open a note or create a new one. Everyone who has the note open sees each change immediately, no matter which server they are connected to. If your server fails, this page reconnects to another server automatically.'],
	loading: ['Loading the note', 'The note appears as soon as a server can provide it.'],
	missing: ['This note does not exist', 'The note has been deleted, or the link is incorrect.'],
};

const ids = (views) => views.map(({ draft }) => draft.id);

/** Renders the open note. Changes by other users are applied without disturbing the text that this user is typing. */
export class NoteView {

	/** The paragraph views in display order. They include unsaved paragraphs that the stored note does not contain. */
	views = [];

	/** The view of the note's name, or null if no note is displayed. */
	name = null;

	#drafts;
	#notebook;
	#actions;
	#id = null;
	#toEdit = null;
	#element = document.getElementById('note');
	#paragraphs = el('div', { id: 'paragraphs' });
	#title = null;
	#buttons = el('div', { className: 'buttons' });
	#incomplete = el('p', { id: 'incomplete', className: 'hint', role: 'status', textContent: 'Only your unsaved text is shown. The rest of the note appears as soon as a server can provide it.' });
	#trashed;
	#add;

	constructor(drafts, notebook, actions) {
		this.#drafts = drafts;
		this.#notebook = notebook;
		this.#actions = actions;
		const button = (text, label, action) => el('button', { type: 'button', textContent: text, 'aria-label': label, 'data-writes': '', onclick: () => action() });
		this.#trashed = el('div', { id: 'trashed', role: 'status' },
			el('p', { textContent: 'This note is in the trash. Restore it if you want to edit it.' }),
			el('menu', {}, button('Restore', 'Restore the note', actions.restore), button('Delete permanently', 'Delete permanently', actions.erase)));
		this.#add = el('button', { type: 'button', className: 'add', textContent: 'Add a paragraph', 'data-writes': '', onclick: () => this.insert(this.views.length) });
		const tool = (name, label, action) => iconButton(name, label, () => action(), { 'data-writes': '' });
		this.#buttons.append(tool('run', 'Run all paragraphs', actions.runAll), tool('clear', 'Clear all output', actions.clearAll),
			tool('copy', 'Copy the note', actions.copy), iconButton('export', 'Export the note to a file', () => actions.save()),
			tool('trash', 'Move the note to the trash', actions.trash));
		notebook.addEventListener('note', () => this.show());
		drafts.addEventListener('change', ({ detail }) => {
			[this.name, ...this.views].find((view) => view?.draft === detail)?.show();
			this.#markName();
		});
	}

	/** Returns the index in the stored note that corresponds to a position on the page. */
	storedIndex(position) {
		return this.views.slice(0, position).filter(({ draft }) => draft.conflict?.text !== null).length;
	}

	/** Adds a paragraph and focuses it without waiting for the server, so that the user's next key reaches it. */
	insert(position) {
		const draft = this.#drafts.open({ noteId: this.#id, id: this.#actions.newId(), saved: { text: '', revision: 0 }, isNew: true, after: ids(this.views.slice(0, position)) });
		const view = new ParagraphView(draft, this.#actions.paragraph);
		this.views.splice(position, 0, view);
		this.show();
		view.text.focus();
		draft.save();
	}

	/** Discards the unsaved text of a draft, and removes its paragraph if the stored note does not contain it. */
	discard(draft) {
		draft.forget();
		if (!this.#notebook.note?.paragraphs.some(({ id }) => id === draft.id)) {
			this.views = this.views.filter((view) => view.draft !== draft);
		}
		this.show();
	}

	/** Puts the cursor into the first paragraph of the given note when it appears, unless the user has moved on. */
	editWhenShown(noteId) {
		this.#toEdit = noteId;
		this.show();
	}

	show() {
		const focused = document.activeElement;
		this.#render();
		rescueFocus(focused, this.#element);
		if (this.#notebook.note && this.#id === this.#toEdit) {
			this.#toEdit = null;
			if (document.activeElement === this.#element) {
				this.views[0]?.text.focus();
			}
		}
	}

	#render() {
		const { id, note, state, revision } = this.#notebook;
		const unsaved = this.#drafts.unsaved.filter(({ noteId }) => noteId === id);
		if (!note && !unsaved.length) {
			this.#showEmpty(state);
			return;
		}
		const stored = note ? { text: note.name, revision } : { text: unsaved[0].noteName, revision: 0 };
		if (id !== this.#id) {
			this.#build(id, stored);
		}
		if (state === 'missing') {
			unsaved.forEach((draft) => draft.remove());
		}
		this.name.draft.receive(stored);
		this.#markName();
		document.title = `${note?.name ?? EMPTY[state][0]} – Submarine Workbench`;
		const editable = Boolean(note) && !note.trashed;
		this.#title.readOnly = !editable;
		this.#title.placeholder = note ? '' : EMPTY[state][0];
		this.#incomplete.hidden = state !== 'loading';
		this.#trashed.hidden = !note?.trashed;
		this.#buttons.hidden = !editable;
		this.#add.hidden = !editable;
		this.#showParagraphs(note, revision, unsaved);
		this.views.forEach((view) => view.setEditable(editable));
		this.#actions.shown();
	}

	#markName() {
		if (this.name) {
			this.#title.dataset.draft = this.name.draft.state;
		}
	}

	#close() {
		this.#id = null;
		this.name = null;
		this.views = [];
		// Removing a field does not fire "blur" in every browser, and a name is saved only then.
		this.#title?.blur();
		this.#paragraphs.replaceChildren();
		this.#drafts.release();
	}

	#build(noteId, saved) {
		this.#close();
		this.#id = noteId;
		const draft = this.#drafts.open({ noteId, id: NAME, saved });
		this.#title = el('input', { id: 'title', 'aria-label': 'Note name, including folders', autocomplete: 'off',
			onkeydown: ({ key, isComposing }) => {
				if (key === 'Escape' && !isComposing) {
					this.discard(draft);
				}
				else if (key === 'Enter' && !isComposing) {
					this.#title.blur();
				}
			} });
		this.name = new DraftView(draft, this.#title, this.#actions.paragraph);
		this.#element.replaceChildren(el('header', {}, this.#title, el('span', { className: 'hint unsaved', textContent: 'Not saved yet' }), this.#buttons),
			this.name.notice, this.#incomplete, this.#trashed, this.#paragraphs, this.#add);
	}

	#showEmpty(state) {
		this.#close();
		const [title, text] = EMPTY[state];
		document.title = 'Submarine Workbench';
		this.#element.replaceChildren(el('div', { className: 'empty', 'data-state': state },
			el('h1', { textContent: title }), el('p', { textContent: text }),
			state === 'loading' ? null : el('button', { type: 'button', className: 'primary', textContent: 'New note', 'data-writes': '', onclick: () => this.#actions.create() })));
		this.#actions.shown();
	}

	#showParagraphs(note, revision, unsaved) {
		const viewOf = (draft) => this.views.find((view) => view.draft === draft) ?? new ParagraphView(draft, this.#actions.paragraph);
		const present = (note?.paragraphs ?? []).map((paragraph) => {
			const view = viewOf(this.#drafts.open({ noteId: note.id, id: paragraph.id, saved: { text: paragraph.text, revision: paragraph.revision } }));
			view.update(paragraph);
			return view;
		});
		for (const draft of new Set([...this.views.map((view) => view.draft), ...unsaved])) {
			if (draft.id === NAME || present.some((view) => view.draft === draft)) {
				continue;
			}
			// A paragraph that this page has inserted may be newer than the page's copy of the note.
			const expected = note && (draft.isNew || draft.revision > revision);
			if (note && !expected) {
				draft.remove();
			}
			if (expected || draft.state !== 'saved') {
				// The server applies the same rule when it inserts the paragraph.
				const order = ids(present);
				present.splice(order.indexOf(draft.after.findLast((id) => order.includes(id))) + 1, 0, viewOf(draft));
			}
		}
		this.views = present;
		if (note) {
			present.forEach(({ draft }, index) => draft.locate(note.name, ids(present.slice(0, index))));
		}
		arrange(this.#paragraphs, present.map((view) => view.element));
		present.forEach((view) => view.fit());
	}

}

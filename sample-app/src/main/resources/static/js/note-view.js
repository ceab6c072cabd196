import { arrange, el, iconButton } from './dom.js';
import { ParagraphView } from './paragraph-view.js';

/** Renders the open note. Changes by other users are applied without disturbing the text that this user is typing. */
export class NoteView {

	#connection;
	#notebook;
	#actions;
	#id = null;
	#views = new Map();
	#element = document.getElementById('note');
	#paragraphs = el('div', { id: 'paragraphs' });
	#title = el('input', { id: 'title', maxLength: 200, 'aria-label': 'Note name, including folders', 'data-writes': '', autocomplete: 'off',
		onchange: () => this.#actions.rename(this.#title.value),
		onkeydown: (event) => event.key === 'Enter' && this.#title.blur() });
	#buttons = el('div', { className: 'buttons' });

	constructor(connection, notebook, actions) {
		this.#connection = connection;
		this.#notebook = notebook;
		this.#actions = actions;
		notebook.addEventListener('note', () => this.#show(notebook.note));
	}

	/** Returns the paragraph views in display order. */
	get views() {
		return (this.#notebook.note?.paragraphs ?? []).map(({ id }) => this.#views.get(id));
	}

	/** Moves the focus to a paragraph. If the paragraph has not been rendered yet, it receives the focus when it appears. */
	focus(paragraphId) {
		this.#wanted = paragraphId;
		this.#focusWanted();
	}

	#wanted = null;

	#focusWanted() {
		const view = this.#views.get(this.#wanted);
		if (view) {
			this.#wanted = null;
			view.text.focus();
		}
	}

	#show(note) {
		if (!note) {
			this.#showNone();
			return;
		}
		if (note.id !== this.#id) {
			this.#id = note.id;
			this.#views.clear();
			this.#paragraphs.replaceChildren();
			this.#element.replaceChildren(el('header', {}, this.#title, this.#buttons), this.#paragraphs,
				el('button', { type: 'button', className: 'add', textContent: 'Add a paragraph', 'data-writes': '', onclick: () => this.#actions.append() }));
		}
		document.title = `${note.name} – Submarine Workbench`;
		if (document.activeElement !== this.#title) {
			this.#title.value = note.name;
		}
		this.#showButtons(note.trashed);
		this.#showParagraphs(note);
		this.#focusWanted();
		this.#actions.shown();
	}

	#showNone() {
		// If another user has deleted the note while it has unsaved text here, keep showing it until a different note
		// is opened.
		if (this.#id && location.hash === `#${this.#id}` && !this.#notebook.list.has(this.#id)) {
			this.#views.forEach((view) => view.draft.remove());
			if ([...this.#views.values()].some((view) => view.draft.conflict)) {
				return;
			}
		}
		this.#id = null;
		document.title = 'Submarine Workbench';
		this.#element.replaceChildren(el('div', { className: 'empty' },
			el('h1', { textContent: 'Notes that survive a server failure' }),
			el('p', { textContent: 'Open a note or create a new one. Everyone who has the note open sees each change immediately, no matter which server they are connected to. If your server fails, this page reconnects to another server automatically.' }),
			el('button', { type: 'button', className: 'primary', textContent: 'New note', 'data-writes': '', onclick: () => this.#actions.create() })));
		this.#actions.shown();
	}

	#showButtons(trashed) {
		if (this.#buttons.dataset.trashed === String(trashed)) {
			return;
		}
		this.#buttons.dataset.trashed = trashed;
		const button = (name, label, action) => iconButton(name, label, () => action(), { 'data-writes': '' });
		this.#buttons.replaceChildren(...(trashed
			? [button('restore', 'Restore the note', this.#actions.restore), button('erase', 'Permanently delete the note', this.#actions.erase)]
			: [button('run', 'Run all paragraphs', this.#actions.runAll), button('clear', 'Clear all output', this.#actions.clearAll),
				button('copy', 'Copy the note', this.#actions.copy),
				iconButton('export', 'Export the note to a file', () => this.#actions.save()),
				button('trash', 'Move the note to the trash', this.#actions.trash)]));
	}

	#showParagraphs(note) {
		const present = note.paragraphs.map((paragraph) => {
			const view = this.#views.get(paragraph.id);
			view?.update(paragraph);
			return view ?? this.#add(note.id, paragraph);
		});
		for (const view of this.#views.values()) {
			if (!present.includes(view)) {
				view.draft.remove();
				if (view.draft.conflict) {
					present.splice([...this.#paragraphs.children].indexOf(view.element), 0, view);
				}
				else {
					this.#views.delete(view.id);
				}
			}
		}
		arrange(this.#paragraphs, present.map((view) => view.element));
		present.forEach((view) => view.fit());
	}

	#add(noteId, paragraph) {
		const view = new ParagraphView(this.#connection, noteId, paragraph, this.#actions.paragraph);
		this.#views.set(paragraph.id, view);
		return view;
	}

	/** Removes the view of a deleted paragraph that was still displayed because it had unsaved text. */
	drop(view) {
		view.draft.forget();
		this.#views.delete(view.id);
		view.element.remove();
	}

}

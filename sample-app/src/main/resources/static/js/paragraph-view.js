import { el, icon, iconButton } from './dom.js';
import { DraftView } from './draft-view.js';

const STATES = {
	READY: '', PENDING: 'Waiting for an interpreter', RUNNING: 'Running', FINISHED: 'Finished', ERROR: 'Failed', ABORT: 'Canceled',
};

/** Renders one paragraph with its editor, buttons and output. */
export class ParagraphView {

	#actions;
	#editor;
	#status = 'READY';

	constructor(draft, actions) {
		this.#actions = actions;
		this.draft = draft;
		this.text = el('textarea', { className: 'code', rows: 1, spellcheck: false, autocapitalize: 'off',
			placeholder: 'Enter Java code, or start with %python for Python', 'aria-label': 'Paragraph text',
			onkeydown: (event) => this.#key(event) });
		this.run = iconButton('run', 'Run (Ctrl+Enter)', () => actions.runOrCancel(this), { 'data-writes': '', className: 'icon-button run' });
		this.state = el('span', { className: 'state', role: 'status' });
		this.result = el('pre', { className: 'result', hidden: true, tabIndex: 0, 'aria-label': 'Output' });
		this.#editor = new DraftView(draft, this.text, actions);
		const button = (name, label, action) => iconButton(name, label, () => action(this), { 'data-writes': '' });
		this.element = el('section', { className: 'paragraph' },
			this.run,
			el('div', { className: 'body' }, this.text, this.#editor.notice, this.result, this.state),
			el('div', { className: 'buttons' },
				button('up', 'Move up (Alt+Up)', actions.up), button('down', 'Move down (Alt+Down)', actions.down),
				button('plus', 'Add a paragraph below (Alt+Enter)', actions.insertBelow),
				button('clear', 'Clear the output', actions.clear), button('trash', 'Remove the paragraph', actions.remove)));
		this.#showState();
	}

	/** Updates the view with a version of the paragraph that was received from the server. */
	update(paragraph) {
		this.draft.receive(paragraph);
		this.#status = paragraph.status;
		this.element.dataset.status = paragraph.status;
		const runs = this.runs;
		this.run.title = runs ? 'Cancel' : 'Run (Ctrl+Enter)';
		this.run.setAttribute('aria-label', this.run.title);
		this.run.replaceChildren(icon(runs ? 'stop' : 'run'));
		this.#showOutput(paragraph.result ?? '');
		this.#showState();
	}

	/** Displays the output. If the user has scrolled to the bottom, keeps scrolling as new output arrives. */
	#showOutput(output) {
		const { result } = this;
		if (result.textContent !== output) {
			const follow = result.hidden ? this.runs : result.scrollTop + result.clientHeight >= result.scrollHeight - 2;
			result.textContent = output;
			result.hidden = !output;
			if (follow) {
				result.scrollTop = result.scrollHeight;
			}
		}
	}

	get runs() {
		return this.#status === 'PENDING' || this.#status === 'RUNNING';
	}

	/** Resizes the text area to fit its content in browsers that do not support the CSS field-sizing property. */
	fit() {
		if (!CSS.supports('field-sizing', 'content')) {
			this.text.style.height = 'auto';
			this.text.style.height = `${this.text.scrollHeight + 2}px`;
		}
	}

	#key(event) {
		const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
		const action = (key === 'Enter' && (ctrlKey || metaKey)) ? this.#actions.run
			: (key === 'Enter' && shiftKey) ? this.#actions.runAndGoOn
				: (key === 'Enter' && altKey) ? this.#actions.insertBelow
					: (key === 'ArrowUp' && altKey) ? this.#actions.up
						: (key === 'ArrowDown' && altKey) ? this.#actions.down : null;
		if (action && !this.text.readOnly) {
			event.preventDefault();
			action(this);
		}
	}

	/** Displays the current text and state of the draft. */
	show() {
		this.#editor.show();
		this.fit();
		this.#showState();
	}

	/** Allows or prevents changes. A run in progress can always be canceled. */
	setEditable(editable) {
		this.text.readOnly = !editable;
		this.run.hidden = !editable && !this.runs;
		this.element.classList.toggle('locked', !editable);
	}

	#showState() {
		const { state } = this.draft;
		this.element.dataset.draft = state;
		this.state.textContent = state === 'saved' ? STATES[this.#status] : 'Not saved yet';
	}

}

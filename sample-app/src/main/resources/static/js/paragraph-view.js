import { el, icon, iconButton } from './dom.js';
import { Draft } from './draft.js';

const STATES = {
	READY: '', PENDING: 'Waiting for an interpreter', RUNNING: 'Running', FINISHED: 'Finished', ERROR: 'Failed', ABORT: 'Canceled',
};

/** Renders one paragraph with its editor, buttons and output. */
export class ParagraphView {

	#actions;
	#status = 'READY';

	constructor(connection, noteId, paragraph, actions) {
		this.id = paragraph.id;
		this.#actions = actions;
		this.draft = new Draft(connection, noteId, paragraph);
		this.text = el('textarea', { className: 'code', rows: 1, spellcheck: false, autocapitalize: 'off', value: this.draft.text,
			placeholder: 'Enter Java code, or start with %python for Python', 'aria-label': 'Paragraph text',
			oninput: () => this.#typed(), onblur: () => this.draft.save(), onkeydown: (event) => this.#key(event) });
		this.run = iconButton('run', 'Run (Ctrl+Enter)', () => actions.runOrCancel(this), { 'data-writes': '', className: 'icon-button run' });
		this.state = el('span', { className: 'state', role: 'status' });
		this.result = el('pre', { className: 'result', hidden: true, tabIndex: 0, 'aria-label': 'Output' });
		this.conflict = el('div', { className: 'conflict', hidden: true, role: 'alert' });
		const button = (name, label, action) => iconButton(name, label, () => action(this), { 'data-writes': '' });
		this.element = el('section', { className: 'paragraph' },
			this.run,
			el('div', { className: 'body' }, this.text, this.conflict, this.result, this.state),
			el('div', { className: 'buttons' },
				button('up', 'Move up (Alt+Up)', actions.up), button('down', 'Move down (Alt+Down)', actions.down),
				button('plus', 'Add a paragraph below (Alt+Enter)', actions.insertBelow),
				button('clear', 'Clear the output', actions.clear), button('trash', 'Remove the paragraph', actions.remove)));
		this.draft.addEventListener('text', () => this.#showText());
		this.draft.addEventListener('state', () => this.#showState());
		this.update(paragraph);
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

	#typed() {
		this.fit();
		this.draft.type(this.text.value);
	}

	#key(event) {
		const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
		const action = (key === 'Enter' && (ctrlKey || metaKey)) ? this.#actions.run
			: (key === 'Enter' && shiftKey) ? this.#actions.runAndGoOn
				: (key === 'Enter' && altKey) ? this.#actions.insertBelow
					: (key === 'ArrowUp' && altKey) ? this.#actions.up
						: (key === 'ArrowDown' && altKey) ? this.#actions.down : null;
		if (action) {
			event.preventDefault();
			action(this);
		}
	}

	/**
	 * Replaces the editor's content with the draft's text, for example after another user's edit. The cursor keeps its
	 * position relative to the surrounding text.
	 */
	#showText() {
		const { value, selectionStart, selectionEnd } = this.text;
		const next = this.draft.text;
		let same = 0;
		while (same < value.length && value[same] === next[same]) {
			same++;
		}
		const moved = (position) => (position <= same ? position : Math.max(same, position + next.length - value.length));
		this.text.value = next;
		if (document.activeElement === this.text) {
			this.text.setSelectionRange(moved(selectionStart), moved(selectionEnd));
		}
		this.fit();
	}

	#showState() {
		const { state, problem, conflict } = this.draft;
		this.element.dataset.draft = state;
		this.state.textContent = state === 'unsaved' ? (problem ? `Not saved: ${problem}` : 'Not saved yet') : STATES[this.#status];
		this.state.classList.toggle('problem', Boolean(problem));
		if (conflict !== this.shownConflict) {
			this.shownConflict = conflict;
			this.conflict.hidden = !conflict;
			this.conflict.replaceChildren(...(conflict ? this.#conflictParts(conflict) : []));
		}
	}

	#conflictParts({ text }) {
		const choose = (label, action, className = '') => el('button', { type: 'button', className, textContent: label, onclick: action, 'data-writes': '' });
		if (text === null) {
			return [el('p', { textContent: 'Someone else deleted this paragraph while you were editing it.' }),
				el('menu', {}, choose('Restore with my text', () => this.#actions.putBack(this), 'primary'),
					choose('Discard my text', () => this.#actions.letGo(this)))];
		}
		return [el('p', { textContent: 'Your text above has not been saved because someone else changed this paragraph first. This is their version:' }),
			el('pre', { className: 'theirs', textContent: text }),
			el('menu', {}, choose('Keep mine', () => this.draft.resolve(this.text.value), 'primary'),
				choose('Use theirs', () => this.draft.resolve(text)),
				choose('Keep both', () => this.draft.resolve(`${text}\n${this.text.value}`)))];
	}

}

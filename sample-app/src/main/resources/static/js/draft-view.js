import { el, rescueFocus } from './dom.js';
import { NAME } from './draft.js';

/**
 * Connects a text field to a draft, and renders the draft's conflict or error. The field is never disabled, because the
 * user's next keys would be lost.
 */
export class DraftView {

	/** The box that lets the user resolve a conflict or discard a rejected text. */
	notice = el('div', { className: 'conflict', hidden: true, role: 'alert' });

	#field;
	#actions;
	#shownConflict = null;
	#shownProblem = null;

	constructor(draft, field, actions) {
		this.draft = draft;
		this.#field = field;
		this.#actions = actions;
		field.addEventListener('input', () => draft.type(field.value));
		field.addEventListener('blur', () => draft.save());
		this.show();
	}

	show() {
		this.#showText();
		const { conflict, problem } = this.draft;
		// Each failed attempt creates a new problem. Rendering it again would interrupt a click.
		if (conflict !== this.#shownConflict || problem?.message !== this.#shownProblem?.message) {
			const focused = document.activeElement;
			this.#shownConflict = conflict;
			this.#shownProblem = problem;
			this.notice.hidden = !conflict && !problem;
			this.notice.replaceChildren(...(this.notice.hidden ? [] : this.#parts(conflict, problem)));
			rescueFocus(focused, this.#field);
		}
	}

	/**
	 * Replaces the field's content with the draft's text, for example after another user's edit. The cursor keeps its
	 * position relative to the surrounding text.
	 */
	#showText() {
		const { value, selectionStart, selectionEnd } = this.#field;
		const next = this.draft.text;
		if (value === next) {
			return;
		}
		let same = 0;
		while (same < value.length && value[same] === next[same]) {
			same++;
		}
		const moved = (position) => (position <= same ? position : Math.max(same, position + next.length - value.length));
		this.#field.value = next;
		if (document.activeElement === this.#field) {
			this.#field.setSelectionRange(moved(selectionStart), moved(selectionEnd));
		}
	}

	#parts(conflict, problem) {
		const { draft } = this;
		const name = draft.id === NAME;
		const choose = (label, action, className = '') => el('button', { type: 'button', className, textContent: label, onclick: action });
		const discard = choose('Discard my text', () => this.#actions.discard(draft));
		if (!conflict) {
			return problem.outage
				? [el('p', { textContent: 'The cluster is not responding. Your text is kept in this tab, and the page keeps trying to save it.' })]
				: [el('p', { textContent: `Your text has not been saved. ${problem.message}` }),
					el('menu', {}, choose('Try again', () => draft.save(), 'primary'), discard)];
		}
		const { text } = conflict;
		if (text === null) {
			return [el('p', { textContent: `This ${name ? 'note' : 'paragraph'} was deleted before your text was saved.` }),
				el('menu', {}, choose('Restore with my text', () => this.#actions.putBack(draft), 'primary'), discard)];
		}
		return [el('p', { textContent: `Your text above has not been saved because someone else changed ${name ? 'the name' : 'this paragraph'} first. This is their version:` }),
			el('pre', { className: 'theirs', textContent: text }),
			el('menu', {}, choose('Keep mine', () => draft.resolve(draft.text), 'primary'),
				choose('Use theirs', () => draft.resolve(text)),
				name ? null : choose('Keep both', () => draft.resolve(`${text}\n${draft.text}`)))];
	}

}

import { el } from './dom.js';

/**
 * Shows a modal dialog. Resolves with the value of the button that closed the dialog, or with '' if the dialog was
 * dismissed.
 */
function show(dialog) {
	document.body.append(dialog);
	dialog.showModal();
	return new Promise((resolve) => dialog.addEventListener('close', () => {
		dialog.remove();
		resolve(dialog.returnValue);
	}));
}

function dialog(title, content, action) {
	const form = el('form', { method: 'dialog' },
		el('h2', { textContent: title }),
		...content,
		el('menu', {},
			el('button', { value: '', formNoValidate: true, textContent: 'Cancel' }),
			el('button', { value: 'ok', className: 'primary', textContent: action })));
	// Make Enter trigger the primary button. By default it would trigger the first button, which is Cancel.
	form.addEventListener('keydown', (event) => {
		if (event.key === 'Enter' && event.target.tagName === 'INPUT') {
			event.preventDefault();
			form.requestSubmit(form.querySelector('.primary'));
		}
	});
	return el('dialog', {}, form);
}

/** Prompts for one line of text. Resolves with null if the user cancels. */
export async function ask(title, value, action, hint = '') {
	const input = el('input', { value, required: true, maxLength: 200, autofocus: true, 'aria-label': title });
	const answer = show(dialog(title, [input, el('p', { className: 'hint', textContent: hint })], action));
	input.select();
	return (await answer) === 'ok' ? input.value.trim() : null;
}

/** Asks the user to confirm an action that cannot be undone. */
export async function confirm(title, text, action) {
	return (await show(dialog(title, [el('p', { textContent: text })], action))) === 'ok';
}

/** Shows a notification that disappears after a few seconds. */
export function toast(text) {
	const note = el('div', { className: 'toast', role: 'alert', textContent: text });
	document.body.append(note);
	setTimeout(() => note.remove(), 7000);
}

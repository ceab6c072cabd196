import { el, rescueFocus } from './dom.js';

/**
 * Shows a modal dialog. Resolves with the value of the button that closed the dialog, or with '' if the dialog was
 * dismissed.
 */
function show(dialog) {
	const opener = document.activeElement;
	document.body.append(dialog);
	dialog.showModal();
	return new Promise((resolve) => dialog.addEventListener('close', () => {
		dialog.remove();
		rescueFocus(opener);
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

/**
 * Prompts for one line of text and passes it to the submit function. If that function fails, the dialog stays open and
 * shows the error, so that the user can correct the text. Resolves with the function's result, or with null if the user
 * cancels.
 */
export async function ask(title, value, action, hint, submit) {
	const input = el('input', { value, autofocus: true, 'aria-label': title });
	const problem = el('p', { className: 'problem', role: 'alert' });
	const box = dialog(title, [input, problem, el('p', { className: 'hint', textContent: hint })], action);
	const button = box.querySelector('.primary');
	let result = null;
	input.addEventListener('input', () => box.dataset.edited = '');
	box.addEventListener('submit', async (event) => {
		if (event.submitter !== button) {
			return;
		}
		event.preventDefault();
		if (button.disabled) {
			return;
		}
		button.disabled = input.readOnly = true;
		try {
			if (!input.value.trim()) {
				throw new Error('Enter a name.');
			}
			result = await submit(input.value.trim());
			box.close();
		}
		catch (error) {
			box.open ? problem.textContent = error.message : toast(error.message);
			button.disabled = input.readOnly = false;
			input.focus();
		}
	});
	const closed = show(box);
	input.select();
	await closed;
	return result;
}

/** Asks the user to confirm an action that cannot be undone, and lists the names of the things that it affects. */
export async function confirm(title, text, action, names = []) {
	const list = names.length ? el('ul', {}, ...names.map((name) => el('li', { textContent: name }))) : null;
	return (await show(dialog(title, [el('p', { textContent: text }), list], action))) === 'ok';
}

const toasts = el('div', { className: 'toasts' });

/** Shows a notification below the earlier ones. It disappears after a few seconds. */
export function toast(text) {
	const note = el('div', { className: 'toast', role: 'alert', textContent: text });
	[...toasts.children].find((shown) => shown.textContent === text)?.remove();
	toasts.append(note);
	if (!toasts.isConnected) {
		document.body.append(toasts);
	}
	setTimeout(() => note.remove(), 7000);
}

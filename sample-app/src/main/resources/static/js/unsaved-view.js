import { el } from './dom.js';

/** Lists the closed notes that have unsaved text, and warns the user before that or any other typed text is lost. */
export function showUnsaved(drafts, notebook) {
	const element = document.getElementById('unsaved');
	let shown = '';
	const show = () => {
		const ids = [...new Set(drafts.unsaved.map(({ noteId }) => noteId))].filter((id) => id !== notebook.id);
		const names = ids.map((id) => notebook.list.get(id)?.name ?? (notebook.loaded ? 'A deleted note' : 'A note'));
		if (shown !== `${ids}/${names}`) {
			shown = `${ids}/${names}`;
			element.hidden = !ids.length;
			element.replaceChildren('You have unsaved text in other notes:', ...ids.map((id, i) => el('a', { href: `#${id}`, textContent: names[i] })));
		}
	};
	drafts.addEventListener('change', show);
	notebook.addEventListener('note', show);
	notebook.addEventListener('list', show);
	addEventListener('beforeunload', (event) => {
		if (drafts.unsaved.length || document.querySelector('dialog[data-edited]')) {
			event.preventDefault();
		}
	});
}

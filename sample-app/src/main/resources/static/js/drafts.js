import { Draft } from './draft.js';

const PREFIX = 'unsaved/';

/**
 * Holds the page's drafts. There is one draft for each text, and an unsaved draft lives on when its note is closed.
 * Unsaved drafts are also kept in session storage, so they survive a page reload.
 *
 * Dispatches "change" when a draft has changed (the draft is in event.detail).
 */
export class Drafts extends EventTarget {

	#connection;
	#all = new Map();

	constructor(connection) {
		super();
		this.#connection = connection;
		for (const key of Object.keys(sessionStorage).filter((each) => each.startsWith(PREFIX))) {
			// Reloading the page has left the field, so a name is saved too.
			this.open(JSON.parse(sessionStorage.getItem(key))).save();
		}
	}

	get unsaved() {
		return [...this.#all.values()].filter((draft) => draft.state !== 'saved');
	}

	/** Returns the draft with the given note ID and ID, and creates it from the given data if there is none. */
	open(data) {
		const key = `${PREFIX}${data.noteId}/${data.id}`;
		if (!this.#all.has(key)) {
			const draft = new Draft(this.#connection, data);
			draft.addEventListener('change', () => this.#keep(key, draft));
			this.#all.set(key, draft);
		}
		return this.#all.get(key);
	}

	/** Releases all drafts that are saved. Call this only when no draft is displayed. */
	release() {
		this.#all = new Map([...this.#all].filter(([, draft]) => draft.state !== 'saved'));
	}

	#keep(key, draft) {
		sessionStorage.removeItem(key);
		try {
			if (draft.state !== 'saved') {
				sessionStorage.setItem(key, JSON.stringify(draft));
			}
		}
		catch {
			// The storage is full. The page still holds the text, and warns the user before a reload.
		}
		this.dispatchEvent(new CustomEvent('change', { detail: draft }));
	}

}

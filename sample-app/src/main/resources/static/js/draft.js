import { RequestError } from './connection.js';

const PAUSE = 250;
const RETRY = 1500;
const RARE_RETRY = 15000;

/**
 * Holds the text of one paragraph while the user edits it, and saves the text to the cluster automatically. Each save
 * includes the revision of the text that it replaces. If someone else has edited the paragraph first, the server
 * rejects the save, and both texts are kept until the user chooses between them.
 *
 * Unsaved text is kept in session storage, so it survives a page reload. Dispatches "text" when the editor must
 * display a different text, and "state" when the save state may have changed.
 */
export class Draft extends EventTarget {

	/**
	 * The conflicting edit by another user as {text, revision}, or null if there is no conflict. The text is null if
	 * the paragraph was deleted.
	 */
	conflict = null;

	/**
	 * The error message from the last failed save, or null. Cluster-wide outages are not reported here, because the
	 * banner shows them.
	 */
	problem = null;

	#connection;
	#noteId;
	#id;
	#saved;
	#saving = null;
	#timer = 0;

	constructor(connection, noteId, paragraph) {
		super();
		this.#connection = connection;
		this.#noteId = noteId;
		this.#id = paragraph.id;
		this.#saved = { text: paragraph.text, revision: paragraph.revision };
		this.text = paragraph.text;
		const kept = JSON.parse(sessionStorage.getItem(this.#key) ?? 'null');
		if (kept && kept.text !== paragraph.text) {
			this.text = kept.text;
			this.#saved = kept.saved;
			this.#saveSoon();
		}
	}

	get #key() {
		return `draft/${this.#noteId}/${this.#id}`;
	}

	get state() {
		if (this.conflict) {
			return 'conflict';
		}
		return this.text === this.#saved.text ? 'saved' : 'unsaved';
	}

	/** Records the text that the user has typed and schedules a save. */
	type(text) {
		this.text = text;
		if (this.problem) {
			this.#stopTimer();
		}
		this.#keep();
		this.#saveSoon();
	}

	/** Handles a version of the paragraph that was received from the server. */
	receive({ text, revision }) {
		if (revision <= this.#saved.revision) {
			return;
		}
		if (this.conflict) {
			this.#object({ text, revision });
			return;
		}
		const untouched = this.text === this.#saved.text && !this.#saving;
		if (untouched || this.text === text) {
			this.#saved = { text, revision };
			if (this.text !== text) {
				this.text = text;
				this.dispatchEvent(new Event('text'));
			}
			this.#keep();
		}
		// Otherwise there are local edits. The server will reject the next save, and the conflict is shown at that point.
	}

	/** Handles the deletion of the paragraph. Unsaved text is reported as a conflict, so that the user does not lose it. */
	remove() {
		if (this.state !== 'saved') {
			this.#object({ text: null, revision: 0 });
		}
	}

	/** Resolves the conflict by saving the text that the user has chosen in place of the other user's edit. */
	resolve(text) {
		this.#saved = this.conflict;
		this.conflict = null;
		this.text = text;
		this.dispatchEvent(new Event('text'));
		this.#keep();
		return this.save();
	}

	/** Discards any unsaved text. */
	forget() {
		this.#stopTimer();
		this.conflict = null;
		this.text = this.#saved.text;
		this.#keep();
	}

	/**
	 * Saves the text now, or joins a save that is already in progress. The promise resolves when all text is saved or
	 * a save has failed.
	 */
	save() {
		this.#stopTimer();
		this.#saving ??= this.#commit().finally(() => this.#saving = null);
		return this.#saving;
	}

	async #commit() {
		while (this.state === 'unsaved') {
			const text = this.text;
			try {
				const data = await this.#connection.request('COMMIT_PARAGRAPH',
					{ noteId: this.#noteId, paragraphId: this.#id, text, revision: this.#saved.revision });
				this.#saved = { text, revision: Math.max(data.revision, this.#saved.revision) };
			}
			catch (error) {
				this.#refused(error);
				return;
			}
			finally {
				this.#keep();
			}
		}
	}

	#refused(error) {
		if (!(error instanceof RequestError)) {
			throw error;
		}
		if (error.data.missing) {
			this.#object({ text: null, revision: 0 });
		}
		else if (error.data.theirs !== undefined) {
			this.#object({ text: error.data.theirs, revision: error.data.revision });
		}
		else {
			this.problem = this.#connection.canWrite ? error.message : null;
			// If the cluster is available but rejected this text, a retry will probably fail too, so retry less often.
			this.#saveSoon(this.problem ? RARE_RETRY : RETRY);
		}
	}

	#object(conflict) {
		this.conflict = conflict;
		this.dispatchEvent(new Event('state'));
	}

	/**
	 * Schedules a save unless one is already scheduled. Further typing does not postpone the save, so other users see
	 * the text as it is typed.
	 */
	#saveSoon(pause = PAUSE) {
		this.#timer ||= setTimeout(() => this.save(), pause);
	}

	#stopTimer() {
		clearTimeout(this.#timer);
		this.#timer = 0;
	}

	#keep() {
		if (this.text === this.#saved.text) {
			this.problem = null;
			sessionStorage.removeItem(this.#key);
		}
		else {
			sessionStorage.setItem(this.#key, JSON.stringify({ text: this.text, saved: this.#saved }));
		}
		this.dispatchEvent(new Event('state'));
	}

}

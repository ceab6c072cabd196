import { RequestError } from './connection.js';

const PAUSE = 250;
const RETRY = 1500;
const RARE_RETRY = 15000;
const MAX_UNCONFIRMED = 5;

/** The ID of the draft that holds a note's name. It is not a valid paragraph ID. */
export const NAME = '.name';

/**
 * Holds the text of one paragraph, or the name of a note, while the user edits it, and saves the text to the cluster.
 * Each save identifies the version that it replaces. If someone else has edited the text first, the server rejects the
 * save, and both texts are kept until the user chooses between them.
 *
 * A paragraph is saved while the user types. A name is saved only by save(), because half of a name would move the note
 * to a different folder. Dispatches "change" when the text or the state may have changed.
 */
export class Draft extends EventTarget {

	/**
	 * The conflicting edit by another user as {text, revision}, or null if there is no conflict. The text is null if
	 * the paragraph or the note was deleted.
	 */
	conflict = null;

	/**
	 * The error from the last failed save as {message, outage}, or null. Outages that the banner shows are not reported
	 * here.
	 */
	problem = null;

	/** Whether the paragraph still has to be inserted into the stored note. */
	isNew;

	/**
	 * The IDs of the paragraphs above this one, as the page last displayed them. An index would become wrong if other
	 * paragraphs were stored first.
	 */
	after;

	/** The name of the note, as the page last displayed it. It is needed to restore the note after its deletion. */
	noteName;

	#connection;

	/** The stored version on which the user's text is based. */
	#saved;

	/** The newest stored version. It is ahead of the saved version while there are local edits. */
	#latest;

	/** The texts that were sent without a definite response. Any of them may be the stored text. */
	#unconfirmed;

	/** Whether the text is a name that the user may not have finished typing. */
	#held;

	#saving = null;
	#timer = 0;

	constructor(connection, { noteId, id, saved, text = saved.text, isNew = false, after = [], noteName = '', unconfirmed = [] }) {
		super();
		this.#connection = connection;
		this.noteId = noteId;
		this.id = id;
		this.text = text;
		this.isNew = isNew;
		this.after = after;
		this.noteName = noteName;
		this.#saved = saved;
		this.#latest = saved;
		this.#unconfirmed = unconfirmed;
		this.#held = id === NAME;
	}

	/** Returns the data from which the constructor recreates this draft. */
	toJSON() {
		const { noteId, id, text, isNew, after, noteName } = this;
		return { noteId, id, text, isNew, after, noteName, saved: this.#saved, unconfirmed: this.#unconfirmed };
	}

	get state() {
		if (this.conflict) {
			return 'conflict';
		}
		return this.text === this.#saved.text && !this.isNew && !this.#unconfirmed.length ? 'saved' : 'unsaved';
	}

	/** The revision of the newest stored text that the user can see. */
	get revision() {
		return Math.max(this.#saved.revision, this.conflict?.revision ?? 0);
	}

	/** Records the text that the user has typed. */
	type(text) {
		this.text = text;
		this.#held = this.id === NAME;
		if (this.problem) {
			this.#stopTimer();
		}
		this.#saveSoon();
		this.#changed();
	}

	/** Records where the page displays the paragraph. */
	locate(noteName, after) {
		if (noteName !== this.noteName || `${after}` !== `${this.after}`) {
			this.noteName = noteName;
			this.after = after;
			if (this.state !== 'saved') {
				this.#changed();
			}
		}
	}

	/** Handles a version of the text that was received from the server. */
	receive({ text, revision }) {
		if (revision > this.#latest.revision && revision > this.#saved.revision) {
			this.#latest = { text, revision };
			if (this.conflict && text !== this.conflict.text) {
				this.conflict = this.#latest;
			}
			this.#changed();
		}
	}

	/** Handles the deletion of the paragraph or note. Unsaved text is reported as a conflict, so that it is not lost. */
	remove() {
		if (this.state !== 'saved' && this.conflict?.text !== null) {
			this.conflict = { text: null, revision: 0 };
			this.#changed();
		}
	}

	/** Resolves the conflict by saving the text that the user has chosen in place of the other user's edit. */
	resolve(text) {
		this.#saved = this.conflict;
		this.conflict = null;
		this.text = text;
		this.#changed();
		return this.save();
	}

	/** Inserts a deleted paragraph again, with the user's text. */
	reinsert() {
		this.conflict = null;
		this.isNew = true;
		this.#saved = { text: '', revision: this.#saved.revision };
		this.#changed();
		return this.save();
	}

	/** Discards any unsaved text. */
	forget() {
		this.#stopTimer();
		this.conflict = null;
		this.isNew = false;
		this.#unconfirmed = [];
		this.text = this.#saved.text;
		this.#changed();
	}

	/**
	 * Saves the text now, or joins a save that is already in progress. The promise resolves when all text is saved or
	 * a save has failed.
	 */
	save() {
		if (this.#held) {
			this.#held = false;
			// The server removes this white space, and the field must show what is stored.
			this.text = this.text.split('/').map((part) => part.trim()).join('/');
		}
		return this.#start();
	}

	#start() {
		this.#stopTimer();
		this.#saving ??= this.#commit().finally(() => {
			this.#saving = null;
			this.#changed();
		});
		return this.#saving;
	}

	async #commit() {
		while (this.state === 'unsaved' && !this.#held) {
			try {
				await (this.isNew ? this.#insert() : this.#replace(this.text));
			}
			catch (error) {
				if (!this.#recover(error)) {
					return;
				}
			}
		}
	}

	/** Inserts the paragraph without its text, because the server ignores the text of a repeated request. */
	async #insert() {
		const data = await this.#connection.request('INSERT_PARAGRAPH', { noteId: this.noteId, paragraphId: this.id, after: this.after });
		const stored = data.note?.paragraphs[0];
		this.isNew = false;
		this.problem = null;
		this.#saved = { text: '', revision: stored?.text === '' ? stored.revision : 1 };
		if (stored) {
			this.receive(stored);
		}
	}

	async #replace(text) {
		const { noteId } = this;
		const before = this.#unconfirmed;
		this.#unconfirmed = [...new Set([...before, text])].slice(-MAX_UNCONFIRMED);
		this.#changed();
		try {
			const { revision } = await (this.id === NAME
				? this.#connection.request('RENAME_NOTE', { noteId, name: text, previous: this.#saved.text })
				: this.#connection.request('COMMIT_PARAGRAPH', { noteId, paragraphId: this.id, text, revision: this.#saved.revision }));
			this.#saved = { text, revision: Math.max(revision, this.#saved.revision) };
			this.#unconfirmed = [];
			this.problem = null;
		}
		catch (error) {
			if (error.data?.outcome === 'NOT_APPLIED') {
				this.#unconfirmed = this.#unconfirmed.filter((sent) => before.includes(sent));
			}
			throw error;
		}
	}

	/** Handles a failed save, and returns whether the save can be repeated immediately. */
	#recover(error) {
		if (!(error instanceof RequestError)) {
			throw error;
		}
		const { missing, theirs, revision, outage = false } = error.data;
		if (missing) {
			this.remove();
		}
		else if (theirs === undefined) {
			this.problem = this.#connection.canWrite ? { message: error.message, outage } : null;
			// If the cluster is available but rejected this text, a retry will probably fail too, so retry less often.
			this.#saveSoon(this.problem && !outage ? RARE_RETRY : RETRY);
		}
		else {
			const own = this.#unconfirmed.includes(theirs) || theirs === this.#saved.text;
			this.#unconfirmed = [];
			this.problem = null;
			if (own) {
				this.#saved = { text: theirs, revision };
				return true;
			}
			if (this.state !== 'saved') {
				this.conflict = this.#latest.revision > revision ? this.#latest : { text: theirs, revision };
			}
			this.receive({ text: theirs, revision });
		}
		return false;
	}

	/**
	 * Schedules a save unless one is already scheduled. Further typing does not postpone the save, so other users see
	 * the text as it is typed.
	 */
	#saveSoon(pause = PAUSE) {
		this.#timer ||= setTimeout(() => this.#start(), pause);
	}

	#stopTimer() {
		clearTimeout(this.#timer);
		this.#timer = 0;
	}

	/** Adopts the newest stored version as soon as that does not discard any of the user's edits. */
	#changed() {
		const adoptable = this.state === 'saved' || (this.text === this.#latest.text && !this.isNew && !this.#unconfirmed.length);
		if (adoptable && this.#latest.revision > this.#saved.revision) {
			this.#saved = this.#latest;
			this.text = this.#latest.text;
			this.conflict = null;
		}
		if (this.state === 'saved') {
			this.problem = null;
		}
		this.dispatchEvent(new Event('change'));
	}

}

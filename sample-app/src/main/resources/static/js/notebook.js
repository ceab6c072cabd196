const TRIES = 5;

/**
 * The page's copy of the note list and the open note. The server pushes incremental updates for each change. After a
 * reconnect, all data is reloaded because updates may have been missed.
 *
 * Dispatches "list" when the note list changes, and "note" when the open note changes or a different note is opened.
 */
export class Notebook extends EventTarget {

	/** All notes without their paragraphs, keyed by note ID. */
	list = new Map();

	/** The open note as {id, name, trashed, paragraphs}, or null if no note is open or the note was deleted. */
	note = null;

	#connection;
	#openId = undefined;
	#seen = 0;
	#changes = { list: 0, note: 0 };

	constructor(connection) {
		super();
		this.#connection = connection;
		connection.addEventListener('open', () => this.#refresh());
		connection.addEventListener('change', (event) => this.#apply(event.detail.data));
	}

	/**
	 * Opens the note with the given ID, or closes the open note if the ID is null. The previous note stays visible
	 * until the new note has loaded.
	 */
	async open(id) {
		this.#openId = id;
		this.#seen = 0;
		if (id) {
			await this.#readNote(id);
		}
		else {
			this.#show(null);
		}
	}

	async #refresh() {
		const { notes } = await this.#readSettled('list', 'LIST_NOTES', {});
		this.list = new Map(notes.map((note) => [note.id, note]));
		this.dispatchEvent(new Event('list'));
		if (this.#openId) {
			await this.#readNote(this.#openId);
		}
	}

	async #readNote(id) {
		try {
			const { note } = await this.#readSettled('note', 'GET_NOTE', { noteId: id });
			if (id === this.#openId) {
				this.#seen = note.revision;
				this.#show(note);
			}
		}
		catch (error) {
			if (id === this.#openId && error.data?.missing) {
				this.#show(null);
			}
		}
	}

	/**
	 * Performs a read, and repeats it (up to TRIES attempts) if an update arrived in the meantime, because the
	 * response could be older than that update.
	 */
	async #readSettled(what, op, data) {
		for (let tries = 1; ; tries++) {
			const before = this.#changes[what];
			const answer = await this.#read(op, data);
			if (before === this.#changes[what] || tries === TRIES) {
				return answer;
			}
		}
	}

	/**
	 * Performs a linearizable read. If that fails, for example without a quorum, falls back to the connected server's
	 * local data.
	 */
	async #read(op, data) {
		try {
			return await this.#connection.request(op, data);
		}
		catch (error) {
			if (error.data?.missing) {
				throw error;
			}
			return this.#connection.request(op, { ...data, consistency: 'LOCAL' });
		}
	}

	#apply({ noteId, revision, note }) {
		if (!noteId) {
			return;
		}
		this.#applyToList(noteId, note);
		if (noteId === this.#openId && revision > this.#seen) {
			this.#seen = revision;
			this.#changes.note++;
			this.#applyToOpen(note);
		}
	}

	/**
	 * Updates the note list only if a note was added, deleted, renamed, trashed or restored. Most changes affect only
	 * paragraphs, and rendering the list again could interrupt a click or tap.
	 */
	#applyToList(noteId, note) {
		const known = this.list.get(noteId);
		if (note ? known?.name === note.name && known.trashed === note.trashed : !known) {
			return;
		}
		if (note) {
			this.list.set(noteId, { id: noteId, name: note.name, trashed: note.trashed });
		}
		else {
			this.list.delete(noteId);
		}
		this.#changes.list++;
		this.dispatchEvent(new Event('list'));
	}

	#applyToOpen(note) {
		if (!note?.partial) {
			this.#show(note);
			return;
		}
		const present = this.note?.id === note.id ? this.note.paragraphs : [];
		const known = new Map(present.map((paragraph) => [paragraph.id, paragraph]));
		note.paragraphs.forEach((paragraph) => known.set(paragraph.id, paragraph));
		if (note.order.every((id) => known.has(id))) {
			this.#show({ ...note, paragraphs: note.order.map((id) => known.get(id)) });
		}
		else {
			this.#readNote(note.id);
		}
	}

	#show(note) {
		this.note = note;
		this.dispatchEvent(new Event('note'));
	}

}

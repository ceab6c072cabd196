const TRIES = 5;
const ID = /^[\w-]{1,64}$/;

/**
 * The page's copy of the note list and the open note. The server pushes incremental updates for each change. After a
 * reconnect, all data is reloaded because updates may have been missed.
 *
 * Dispatches "list" when the note list changes, and "note" when the open note changes or a different note is opened.
 */
export class Notebook extends EventTarget {

	/** All notes without their paragraphs, keyed by note ID. */
	list = new Map();

	/** Whether the list has been loaded. */
	loaded = false;

	/** The revision up to which the page has received the changes to all notes. */
	listRevision = 0;

	/** The ID of the open note, or null if no note is open. */
	id = null;

	/** The open note as {id, name, trashed, paragraphs}, or null unless the state is "open". */
	note = null;

	/** The state of the open note: "closed", "loading", "open" or "missing". */
	state = 'closed';

	/** The revision up to which the open note includes all changes. */
	revision = 0;

	#connection;
	#changes = { list: 0, note: 0 };
	#refreshes = 0;

	/** Whether a read has failed, and whether a read has returned a server's local data, since the last refresh. */
	#failed = false;
	#local = false;

	constructor(connection) {
		super();
		this.#connection = connection;
		connection.addEventListener('open', () => this.#refresh());
		connection.addEventListener('cluster', () => {
			if (!this.#refreshes && connection.cluster.connected && (this.#failed || (this.#local && connection.canWrite))) {
				this.#refresh();
			}
		});
		connection.addEventListener('change', (event) => this.#apply(event.detail.data));
	}

	/** Opens the note with the given ID, or closes the open note if the ID is null. */
	async open(id) {
		this.id = id;
		this.revision = 0;
		const state = id ? (ID.test(id) ? 'loading' : 'missing') : 'closed';
		this.#show(null, state);
		if (state === 'loading') {
			await this.#readNote(id);
		}
	}

	async #refresh() {
		this.#refreshes++;
		this.#failed = false;
		this.#local = false;
		this.#preview('LIST_NOTES', {}, () => !this.loaded, (answer) => this.#showList(answer));
		try {
			this.#showList(await this.#readSettled('list', 'LIST_NOTES', {}));
		}
		catch {
			this.#failed = true;
		}
		if (this.id && ID.test(this.id)) {
			await this.#readNote(this.id);
		}
		this.#refreshes--;
	}

	#showList({ notes, revision }) {
		this.list = new Map(notes.map((note) => [note.id, note]));
		this.listRevision = revision;
		this.loaded = true;
		this.dispatchEvent(new Event('list'));
	}

	/**
	 * Shows the server's local data while the page has nothing else to show. At the start of an outage, the linearizable
	 * read takes many seconds to fail. That read replaces the preview, and handles all errors.
	 */
	async #preview(op, data, isNeeded, show) {
		const answer = isNeeded() && await this.#connection.request(op, { ...data, consistency: 'LOCAL' }).catch(() => null);
		if (answer && isNeeded()) {
			show(answer);
		}
	}

	async #readNote(id) {
		this.#preview('GET_NOTE', { noteId: id }, () => id === this.id && this.state === 'loading', ({ note }) => {
			this.revision = note.revision;
			this.#show(note, 'open');
		});
		try {
			const { note, local } = await this.#readSettled('note', 'GET_NOTE', { noteId: id });
			if (id === this.id && !(local && this.note && note.revision < this.revision)) {
				this.revision = note.revision;
				this.#show(note, 'open');
			}
		}
		catch (error) {
			if (!error.data?.missing || error.local) {
				this.#failed = true;
			}
			else if (id === this.id) {
				this.#show(null, 'missing');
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
			if (this.#connection.canWrite || !this.#connection.cluster.connected) {
				return await this.#connection.request(op, data);
			}
		}
		catch (error) {
			if (error.data?.missing) {
				throw error;
			}
		}
		this.#local = true;
		try {
			return { ...await this.#connection.request(op, { ...data, consistency: 'LOCAL' }), local: true };
		}
		catch (error) {
			// The server may only be behind, so a note that it lacks can still exist.
			throw Object.assign(error, { local: true });
		}
	}

	#apply({ noteId, revision, note }) {
		if (!noteId) {
			return;
		}
		this.listRevision = Math.max(this.listRevision, revision);
		this.#applyToList(noteId, note);
		if (noteId === this.id && revision > this.revision) {
			this.#changes.note++;
			this.#applyToOpen(note, revision);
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

	#applyToOpen(note, revision) {
		if (!note?.partial) {
			this.revision = revision;
			this.#show(note, note ? 'open' : 'missing');
			return;
		}
		const present = this.note?.id === note.id ? this.note.paragraphs : [];
		const known = new Map(present.map((paragraph) => [paragraph.id, paragraph]));
		note.paragraphs.forEach((paragraph) => known.set(paragraph.id, paragraph));
		if (note.order.every((id) => known.has(id))) {
			this.revision = revision;
			this.#show({ ...note, paragraphs: note.order.map((id) => known.get(id)) }, 'open');
		}
		else {
			this.#readNote(note.id);
		}
	}

	#show(note, state) {
		this.state = state;
		this.note = note;
		this.dispatchEvent(new Event('note'));
	}

}

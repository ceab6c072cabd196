import { openBestLink } from './link.js';

const HEARTBEAT_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const PAUSE = 400;

/** The cluster refused a request, or its outcome is unknown. */
export class RequestError extends Error {
	constructor(data) {
		super(data.message);
		this.data = data;
	}
}

/**
 * The page's way to its cluster: through the server it came from, or through another when that does not answer. Requests
 * without an answer are sent again there: each can be repeated without being carried out twice.
 *
 * Events: "open" (read again what is shown), "cluster" (a new status), "change" (detail: the change).
 */
export class Connection extends EventTarget {

	/** The last status from the server, with "connected"; "loading" until the first attempt has ended. */
	cluster = { status: 'CONNECTING', connected: false, loading: true, pages: {} };

	#addresses = [location.host];
	#link = null;
	#receivedAt = 0;
	#pending = new Map();
	#looking = false;

	constructor() {
		super();
		this.#run();
		setInterval(() => this.#heartbeat(), HEARTBEAT_MILLIS);
		// A page that slept has missed heartbeats: check at once.
		addEventListener('online', () => this.#heartbeat());
		addEventListener('pagehide', () => this.#link?.socket.close());
	}

	get address() {
		return this.#link?.address ?? null;
	}

	get canWrite() {
		return this.cluster.connected && this.cluster.status === 'AVAILABLE';
	}

	/** Asks for something; the promise ends with its data, or a {@link RequestError}, however many servers that takes. */
	request(op, data = {}) {
		const msgId = crypto.randomUUID?.() ?? `${Date.now()}-${Math.random()}`;
		const text = JSON.stringify({ op, data, msgId });
		return new Promise((resolve, reject) => {
			this.#pending.set(msgId, { text, resolve, reject });
			this.#send(text);
		});
	}

	#send(text) {
		if (this.#link?.socket.readyState === WebSocket.OPEN) {
			this.#link.socket.send(text);
		}
	}

	async #run() {
		for (;;) {
			const link = await openBestLink(this.#addresses);
			if (link) {
				await this.#use(link);
				this.#know({ ...this.cluster, status: 'CONNECTING', connected: false });
				// Others first: this one has just stopped answering.
				this.#addresses = [...this.#addresses.filter((address) => address !== link.address), link.address];
			}
			else {
				if (this.cluster.loading) {
					this.#know({ ...this.cluster, loading: false });
				}
				await new Promise((resolve) => setTimeout(resolve, PAUSE));
			}
		}
	}

	/** Ends when the link does. */
	#use(link) {
		return new Promise((resolve) => {
			this.#link = link;
			this.#receivedAt = Date.now();
			link.socket.onmessage = (event) => this.#receive(JSON.parse(event.data));
			link.socket.onclose = () => {
				if (this.#link === link) {
					this.#link = null;
				}
				resolve();
			};
			this.#know({ ...link.cluster, connected: true });
			this.#pending.forEach(({ text }) => this.#send(text));
			this.dispatchEvent(new Event('open'));
		});
	}

	#receive(message) {
		this.#receivedAt = Date.now();
		const request = this.#pending.get(message.msgId);
		if (request) {
			this.#pending.delete(message.msgId);
			if (message.op === 'ERROR') {
				request.reject(new RequestError(message.data));
			}
			else {
				request.resolve(message.data);
			}
		}
		else if (message.msgId === 'heartbeat') {
			this.#know({ ...message.data, connected: true });
		}
		else if (!message.msgId && message.op !== 'ERROR') {
			this.dispatchEvent(new CustomEvent('change', { detail: message }));
		}
	}

	#know(cluster) {
		this.cluster = cluster;
		const known = new Set([...this.#addresses, ...Object.values(cluster.pages)]);
		this.#addresses = [...known];
		this.dispatchEvent(new Event('cluster'));
	}

	/** Asks the server how things are; leaves one that is silent, and one that cannot write if another can. */
	async #heartbeat() {
		const link = this.#link;
		if (!link) {
			return;
		}
		if (Date.now() - this.#receivedAt > TIMEOUT_MILLIS) {
			// Closing takes as long as the silent server likes.
			link.socket.onclose?.();
			link.socket.onclose = null;
			link.socket.onmessage = null;
			link.socket.close();
			return;
		}
		this.#send(JSON.stringify({ op: 'GET_CLUSTER', msgId: 'heartbeat' }));
		if (this.cluster.status !== 'AVAILABLE' && !this.#looking) {
			this.#looking = true;
			const better = await openBestLink(this.#addresses.filter((address) => address !== link.address));
			this.#looking = false;
			const found = better?.cluster.status === 'AVAILABLE';
			better?.socket.close();
			if (found && this.#link === link && this.cluster.status !== 'AVAILABLE') {
				link.socket.close();
			}
		}
	}

}

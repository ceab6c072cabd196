import { loginQuery, openBestLink, whyNoLink } from './link.js';

const HEARTBEAT_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const PAUSE = 400;

/** The server's limit for a message, in characters. The server cannot tell which request a longer message was. */
export const MAX_MESSAGE = 4 * 1024 * 1024;

/** An error response from the server. The request was either rejected or has an unknown outcome. */
export class RequestError extends Error {
	constructor(data) {
		super(data.message);
		this.data = data;
	}
}

/**
 * The page's WebSocket connection to the cluster. It connects to the server that served the page, and fails over to
 * another server if that server stops responding. Requests that have not received a response are sent again after a
 * failover, which is safe because repeating a request does not apply it twice.
 *
 * Dispatches "open" after every connect or reconnect (listeners should reload their data), "cluster" when the cluster
 * status is updated, and "change" when a note changes (the change message is in event.detail).
 */
export class Connection extends EventTarget {

	/**
	 * The most recent cluster status from the server, plus a "connected" flag. "loading" is true until the first
	 * connection attempt has finished.
	 */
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
		// A page that was offline or suspended has missed heartbeats, so check the connection immediately.
		addEventListener('online', () => this.#heartbeat());
		addEventListener('pagehide', () => this.#link?.socket.close());
	}

	get address() {
		return this.#link?.address ?? null;
	}

	/** Returns the URL of a page on the connected server, which may not be the server that served this page. */
	pageUrl(path) {
		const address = this.address ?? location.host;
		return `${location.protocol}//${address}${path}${loginQuery(address, this.cluster.token)}`;
	}

	get canWrite() {
		return this.cluster.connected && this.cluster.status === 'AVAILABLE';
	}

	/**
	 * Sends a request. The promise resolves with the response data or rejects with a {@link RequestError}. It stays
	 * pending across failovers until a server responds.
	 */
	request(op, data = {}) {
		const msgId = crypto.randomUUID?.() ?? `${Date.now()}-${Math.random()}`;
		const text = JSON.stringify({ op, data, msgId });
		if (text.length > MAX_MESSAGE) {
			return Promise.reject(new RequestError({ outcome: 'NOT_APPLIED', message: `The text exceeds the limit of ${MAX_MESSAGE} characters for a request.` }));
		}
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
			const link = await openBestLink(this.#addresses, this.cluster.token);
			if (link) {
				await this.#use(link);
				this.#know({ ...this.cluster, status: 'CONNECTING', connected: false });
				// Try the other servers first, because the connection to this server has just been lost.
				this.#addresses = [...this.#addresses.filter((address) => address !== link.address), link.address];
			}
			else {
				this.#know({ ...this.cluster, status: await whyNoLink(), loading: false });
				await new Promise((resolve) => setTimeout(resolve, PAUSE));
			}
		}
	}

	/** Makes the given link the active connection. The promise resolves when its WebSocket closes. */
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

	/**
	 * Requests the cluster status as a heartbeat. Disconnects if the server is unresponsive, or if it cannot accept
	 * writes and another server can.
	 */
	async #heartbeat() {
		const link = this.#link;
		if (!link) {
			return;
		}
		if (Date.now() - this.#receivedAt > TIMEOUT_MILLIS) {
			// Call the close handler directly, because the closing handshake with an unresponsive server can take a
			// long time.
			link.socket.onclose?.();
			link.socket.onclose = null;
			link.socket.onmessage = null;
			link.socket.close();
			return;
		}
		this.#send(JSON.stringify({ op: 'GET_CLUSTER', msgId: 'heartbeat' }));
		if (this.cluster.status !== 'AVAILABLE' && !this.#looking) {
			this.#looking = true;
			const better = await openBestLink(this.#addresses.filter((address) => address !== link.address), this.cluster.token);
			this.#looking = false;
			const found = better?.cluster.status === 'AVAILABLE';
			better?.socket.close();
			if (found && this.#link === link && this.cluster.status !== 'AVAILABLE') {
				link.socket.close();
			}
		}
	}

}

const ANSWER_LIMIT = 4000;

/** Returns the query that logs in at a server. The page's own host needs none, because it receives the cookie. */
export function loginQuery(address, token) {
	return token && new URL(`http://${address}`).hostname !== location.hostname ? `?token=${token}` : '';
}

/**
 * Returns the status that explains why no link could be opened. A browser hides the response to a failed WebSocket
 * handshake, so this sends an ordinary request to the server that served the page.
 */
export async function whyNoLink() {
	const response = await fetch('/ws', { method: 'HEAD', signal: AbortSignal.timeout(ANSWER_LIMIT) }).catch(() => null);
	return { 401: 'LOGGED_OUT', 403: 'FORBIDDEN' }[response?.status] ?? 'CONNECTING';
}

/**
 * Opens a WebSocket to one server and requests the cluster status.
 * @returns {Promise<{socket: WebSocket, address: string, cluster: object}>} the link, once the server has responded
 */
function openLink(address, token) {
	return new Promise((resolve, reject) => {
		const scheme = location.protocol === 'https:' ? 'wss:' : 'ws:';
		const socket = new WebSocket(`${scheme}//${address}/ws${loginQuery(address, token)}`);
		const fail = () => {
			clearTimeout(timer);
			socket.onclose = null;
			socket.close();
			reject(new Error(`Server ${address} is not responding`));
		};
		const timer = setTimeout(fail, ANSWER_LIMIT);
		socket.onclose = fail;
		socket.onopen = () => socket.send(JSON.stringify({ op: 'GET_CLUSTER', msgId: 'hello' }));
		socket.onmessage = (event) => {
			const message = JSON.parse(event.data);
			if (message.msgId === 'hello') {
				clearTimeout(timer);
				socket.onmessage = null;
				socket.onclose = null;
				resolve({ socket, address, cluster: message.data });
			}
		};
	});
}

/**
 * Opens a link to the first server that can accept writes. If there is none, uses the first server that responds.
 * @returns the link, or null if no server responds
 */
export async function openBestLink(addresses, token) {
	let spare = null;
	for (const address of addresses) {
		const link = await openLink(address, token).catch(() => null);
		if (link?.cluster.status === 'AVAILABLE') {
			spare?.socket.close();
			return link;
		}
		if (link && spare) {
			link.socket.close();
		}
		spare ??= link;
	}
	return spare;
}

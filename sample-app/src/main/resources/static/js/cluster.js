/**
 * The controls for starting and stopping interpreters on the cluster page. The rest of the page is the library's
 * console.
 */
import { Connection } from './connection.js';
import { ask, confirm, toast } from './dialogs.js';
import { arrange, el } from './dom.js';
import { disableWrites, showStatus } from './status-view.js';

const PAUSE = 2000;

/**
 * How long to wait for an interpreter to start, in milliseconds. This matches the default of
 * sample.interpreter.start-limit.
 */
const START_LIMIT = 60000;

const connection = new Connection();
showStatus(connection, {
	readOnly: 'The cluster is read-only',
	outage: 'Interpreters cannot be started or stopped until the cluster recovers.',
	forbidden: 'Your user can view this page, but cannot start or stop interpreters.',
});

/**
 * REST calls always go to the server that served this page. If the WebSocket fails over to another server, load
 * the page from that server.
 */
connection.addEventListener('open', () => {
	if (connection.address !== location.host) {
		location.replace(connection.pageUrl('/cluster.html') + location.hash);
	}
});

async function call(method, path, body) {
	const response = await fetch(path, { method, body: body && JSON.stringify(body), headers: body ? { 'Content-Type': 'application/json' } : {} });
	const answer = await response.text();
	if (!response.ok) {
		const problem = answer.startsWith('{') ? JSON.parse(answer) : {};
		if (problem.outcome === 'UNKNOWN') {
			throw new Error('The cluster has not confirmed the change, so it may or may not have been made. Check the list of interpreters.');
		}
		throw new Error(problem.detail ?? problem.title ?? `The server responded with status ${response.status}.`);
	}
	return answer ? JSON.parse(answer) : null;
}

const attempt = (promise) => promise.catch((error) => toast(error.message));

/** The list items for running interpreters and for interpreters that are still starting, keyed by interpreter group. */
const running = new Map();
const starting = new Map();

async function stop(id) {
	if (await confirm('Stop the interpreter?', `Any paragraph that “${id}” is running will fail, and its variables and definitions will be lost.`, 'Stop')) {
		await attempt(call('DELETE', `/api/interpreters/${encodeURIComponent(id)}`));
	}
}

function freeName() {
	let number = 1;
	while (running.has(`interpreter-${number}`) || starting.has(`interpreter-${number}`)) {
		number++;
	}
	return `interpreter-${number}`;
}

function draw() {
	const items = [...running, ...starting].sort(([a], [b]) => a.localeCompare(b)).map(([, item]) => item);
	arrange(document.querySelector('#interpreters ul'), items);
	disableWrites(connection);
}

document.getElementById('start').addEventListener('click', async () => {
	const { groupId, place } = await ask('Start an interpreter', freeName(), 'Start', 'Enter a name for the interpreter group. To run a paragraph in this group, start the paragraph with the group name and a language, such as “%interpreter-2.python”. The interpreter is started on the least loaded server.',
		async (name) => ({ groupId: name, place: await call('POST', '/api/interpreters', { groupId: name }) })) ?? {};
	if (place?.state === 'STARTING') {
		starting.set(groupId, el('li', {}, el('b', { textContent: groupId }), el('span', { className: 'hint', textContent: `Starting on ${place.server}` })));
		setTimeout(() => starting.delete(groupId) && toast(`Interpreter “${groupId}” has not started yet. Check the log of server ${place.server}.`), START_LIMIT);
		draw();
	}
	else if (place) {
		toast(`Interpreter “${groupId}” is already running.`);
	}
});

async function refresh() {
	try {
		const ids = (await call('GET', '/api/members')).filter(({ kind }) => kind === 'INTERPRETER').map(({ id }) => id);
		[...running.keys()].filter((id) => !ids.includes(id)).forEach((id) => running.delete(id));
		ids.forEach((id) => starting.delete(id));
		ids.filter((id) => !running.has(id)).forEach((id) => running.set(id, el('li', {}, el('b', { textContent: id }),
			el('button', { type: 'button', textContent: 'Stop', 'aria-label': `Stop ${id}`, 'data-writes': '', onclick: () => stop(id) }))));
		draw();
	}
	catch {
		// The server is down or shutting down. The page is reloaded from another server when the WebSocket fails over.
	}
	setTimeout(refresh, PAUSE);
}
refresh();

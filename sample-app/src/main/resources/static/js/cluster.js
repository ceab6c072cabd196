import { Connection } from './connection.js';
import { ask, confirm, toast } from './dialogs.js';
import { el } from './dom.js';
import { showEvents } from './events-view.js';
import { MembersView } from './members-view.js';
import { disableWrites, showStatus } from './status-view.js';

const PAUSE = 2000;
const STALE = 5000;

const connection = new Connection();
showStatus(connection);

/** Answers of REST come from the server of this page only: when that stops, the page of another one is opened. */
connection.addEventListener('open', () => {
	if (connection.address !== location.host) {
		location.replace(`${location.protocol}//${connection.address}/cluster.html`);
	}
});

async function call(method, path, body) {
	const response = await fetch(path, { method, body: body && JSON.stringify(body), headers: body ? { 'Content-Type': 'application/json' } : {} });
	const answer = await response.text();
	if (!response.ok) {
		const problem = answer.startsWith('{') ? JSON.parse(answer) : {};
		throw new Error(problem.detail ?? problem.title ?? `The server answered ${response.status}`);
	}
	return answer ? JSON.parse(answer) : null;
}

const attempt = (promise) => promise.catch((error) => toast(error.message));

const members = new MembersView(async ({ id }) => {
	if (await confirm('Stop the interpreter?', `What “${id}” is running ends.`, 'Stop')) {
		await attempt(call('DELETE', `/api/interpreters/${encodeURIComponent(id)}`));
	}
});

document.getElementById('start').addEventListener('click', async () => {
	const groupId = await ask('Start an interpreter', members.freeName(), 'Start', 'Its group: paragraphs run in it that begin with its name, as in “%interpreter-2.python”. The server with the least to do starts it.');
	const place = groupId && await attempt(call('POST', '/api/interpreters', { groupId }));
	if (place?.state === 'STARTING') {
		members.expect(place);
	}
	else if (place) {
		toast(`“${groupId}” runs already.`);
	}
});

function showView(view, all) {
	const servers = view.peers.length;
	const running = view.peers.filter((peer) => all.some(({ id, state }) => id === peer && state === 'UP')).length;
	const spare = view.status === 'AVAILABLE' ? Math.max(0, running - Math.floor(servers / 2) - 1) : 0;
	document.getElementById('cluster-name').textContent = view.cluster;
	const facts = { Leader: view.leader ?? 'none', Status: view.status, Servers: running < servers ? `${running} of ${servers}` : servers, 'May be lost': spare, Term: view.term, Revision: view.revision,
		...(view.stalenessMillis > STALE && { 'As it was': `${Math.round(view.stalenessMillis / 1000)} s ago` }) };
	document.getElementById('facts').replaceChildren(...Object.entries(facts).map(([name, value]) => {
		const fact = document.createElement('div');
		fact.append(Object.assign(document.createElement('dt'), { textContent: name }), Object.assign(document.createElement('dd'), { textContent: value }));
		return fact;
	}));
}

/** Who votes, and what a change of the servers waits for. Hidden where the Actuator's endpoint is not exposed. */
async function showPeers(cluster) {
	const { peers = [], waitingFor = '' } = await call('GET', `/actuator/cluster/${cluster}/peers`).catch(() => ({}));
	const waiting = document.getElementById('waiting');
	// Screen readers announce each new text.
	if (waiting.textContent !== waitingFor) {
		Object.assign(waiting, { textContent: waitingFor, hidden: !waitingFor });
	}
	document.getElementById('peers').hidden = !peers.length;
	document.querySelector('#peers tbody').replaceChildren(...peers.map(({ address, id, leader, voter, reachable, lag }) => el('tr', {},
		el('td', {}, address, reachable === false ? el('span', { className: 'badge bad', textContent: 'Not reached' }) : null),
		el('td', {}, id ?? '–'),
		el('td', {}, leader ? 'Votes and leads' : voter ? 'Votes' : voter === false ? 'No vote' : '–'),
		el('td', {}, lag ?? '–'))));
}

async function showLocks(cluster) {
	const { locks = [] } = await call('GET', `/actuator/cluster/${cluster}/locks`).catch(() => ({}));
	document.getElementById('locks').hidden = !locks.length;
	document.querySelector('#locks tbody').replaceChildren(...locks.map(({ name, purpose, holder, since, token, waiters }) => el('tr', {},
		el('td', {}, name, purpose ? el('span', { className: 'badge', textContent: purpose }) : null),
		el('td', { title: `Asked for it at ${new Date(since).toLocaleString()}` }, holder),
		el('td', {}, token),
		el('td', {}, waiters.join(', ') || '–'))));
}

let showsEvents = false;

async function refresh() {
	try {
		const view = await call('GET', '/api/cluster');
		// A cluster that waits for its first start has peers, but no members.
		const [all] = await Promise.all([call('GET', '/api/members'), showPeers(view.cluster), showLocks(view.cluster)]);
		showView(view, all);
		members.show(all, view);
		disableWrites(connection);
		if (!showsEvents) {
			showsEvents = true;
			showEvents(view.revision);
		}
	}
	catch {
		// The server has stopped or is stopping: the connection finds another one.
	}
	setTimeout(refresh, PAUSE);
}
refresh();

/** The overview's table of servers, and the operations on a server. */

import { confirmOperation } from './dialog.js';
import { badge, button, field, h, isPresent, show, table } from './dom.js';
import { instance, text } from './format.js';
import { panel } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/** @param {App} app */
export function serversSection(app) {
	const actions = h('span', { class: 'row rest' });
	const body = h('div', { class: 'card' });
	const role = ({ leader, voter }) => (leader ? badge(app.status.database ? 'Housekeeper' : 'Raft leader', 'accent') : voter === false ? 'Not joined' : 'Server');
	const service = ({ self, reachable, hostName, draining }) => ((self ? app.status.drained : draining) ? badge('Draining', 'warn')
		: !self && app.status.status === 'AVAILABLE' && (reachable ?? Boolean(app.status.database)) && !isPresent(hostName) && badge('Not registered', 'warn'));
	panel(app, body, () => app.read('servers'), ({ servers }) => {
		const { status } = app;
		const leads = servers.some(({ self, leader }) => self && leader);
		const lost = servers.filter(({ self, voter, reachable }) => !self && !(voter && reachable));
		show(actions, app.writable && status && [
			status.quorum?.reachable < status.quorum?.needed && button('Recover', () => recover(app, lost)),
			status.server && button('Snapshot', () => snapshot(app)),
			status.drained ? button('Undrain', () => undrain(app), { 'data-key': 'drain' }) : button('Drain', () => drain(app), { 'data-key': 'drain' })]);
		return table([
			{ title: 'Instance', kind: 'wide', cell: (server) => [instance(app, server.address), server.self && badge('This instance'), service(server)] },
			{ title: 'Role', cell: role },
			!status.database && { title: 'State', cell: ({ reachable }) => (reachable ? badge('Reachable', 'good') : reachable === false ? badge('Unreachable', 'bad') : 'Unknown') },
			{ title: 'Host name', cell: ({ address }) => text(app.locations.get(address)?.hostName || '–') },
			{ title: status.database ? 'ID' : 'Cluster address', cell: ({ address }) => text(address) },
			app.writable && !status.database && { title: 'Actions', kind: 'actions', cell: ({ address, self, voter, reachable }) => leads && !self && voter && reachable
				&& button('Make leader', () => transferLeadership(app, address), { 'aria-label': `Make leader: ${instance(app, address).textContent}` }) },
		], servers, ({ address }) => address);
	});
	return h('section', { 'aria-label': 'Servers' }, h('div', { class: 'row' }, h('h2', {}, 'Servers'), actions), body);
}

/**
 * Confirms an operation that targets the current instance. The request includes the "self" parameter, so that the endpoint rejects
 * the request if a load balancer routes it to a different instance.
 */
function confirmOnThisInstance(app, operation, action, title, explanation, parameters = {}) {
	const { self } = app.status;
	confirmOperation(app, { operation, action, title: title(instance(app, self)), content: h('p', {}, explanation), parameters: () => ({ self, ...parameters }) });
}

const snapshot = (app) => confirmOnThisInstance(app, 'snapshot', 'Write snapshot', (self) => ['Write a snapshot on ', self, '?'],
	`The server writes a snapshot of its state to ${app.status.database ? 'the database' : 'disk and truncates its Raft log'}. Reads and writes continue in the meantime.`);

const drain = (app) => confirmOnThisInstance(app, 'drain', 'Drain', (self) => ['Drain ', self, '?'],
	['The instance starts no further jobs or tasks, and withdraws from its leader elections. It is listed as draining, so service discovery skips it.',
		!app.status.database && ' If it is the Raft leader, it transfers leadership to another server. A drained server continues to vote and to store data.']);

const undrain = (app) => confirmOnThisInstance(app, 'undrain', 'Undrain', (self) => ['Put ', self, ' back into service?'],
	'The instance accepts work again and rejoins its leader elections.');

const transferLeadership = (app, server) => confirmOnThisInstance(app, 'transfer-leadership', 'Make leader', () => ['Make ', instance(app, server), ' the Raft leader?'],
	'Writes are delayed briefly while leadership is transferred.', { server });

function recover(app, lostServers) {
	const { self } = app.status;
	const lost = h('input', { value: lostServers.map(({ address }) => address).join(','), spellcheck: 'false' });
	confirmOperation(app, {
		operation: 'recover', action: 'Recover', dangerous: true, title: ['Recover the cluster using only the data on ', instance(app, self), '?'],
		parameters: () => ({ self, lost: lost.value }), dirty: () => lost.value !== lost.defaultValue,
		content: [h('p', {}, 'Use recovery only if the disks of the other servers are permanently lost. If those servers still have their data, restart them instead. No recovery is needed in that case.'),
			h('p', {}, h('b', {}, 'Acknowledged writes that were not replicated to this server will be lost. '), 'If the other servers are still running but unreachable, recovery results in two independent clusters (split brain).'),
			field('Addresses of the lost servers (comma-separated)', lost),
			field('Type “recover” to confirm', h('input', { pattern: 'recover', required: true, autofocus: true, autocomplete: 'off', autocapitalize: 'off' }))],
	});
}

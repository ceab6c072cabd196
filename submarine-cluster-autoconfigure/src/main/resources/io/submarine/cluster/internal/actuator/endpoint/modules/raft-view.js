/** The view of the Raft state, with a server list. */

import { badge, facts, h, isPresent, note, table } from './dom.js';
import { duration, instance, isoMillis, number } from './format.js';
import { panel } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/** @param {App} app */
export function raftView(app) {
	const body = h('div', { class: 'card raft' });
	panel(app, body, () => app.read('servers'), ({ servers }) => {
		const { status, term, revision, staleness } = app.status;
		const millis = isoMillis(staleness);
		return [facts({ Term: term, Revision: [revision, h('small', {}, status === 'AVAILABLE' ? 'current' : status !== 'STARTING' && millis >= 1000 ? `${duration(millis)} old` : 'last known')] }),
			table([
				{ title: 'Server', kind: 'wide', cell: ({ address, leader }) => [instance(app, address), leader && badge('Raft leader', 'accent')] },
				{ title: 'Log entries behind', cell: ({ lag, reachable }) => (reachable && isPresent(lag) ? number(lag) : '–') },
			], servers, ({ address }) => address),
			note('The term increases with each election, and the revision increases with each change. After a restore, revisions start at a large number that is derived from the time.')];
	});
	return h('section', { 'aria-label': 'Raft' }, h('h2', {}, 'Raft'), body);
}

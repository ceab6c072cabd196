/** The view of the log, in database mode. */

import { badge, facts, h, isPresent, note } from './dom.js';
import { bytes, count, duration, isoMillis, time } from './format.js';
import { panel } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/** @param {App} app */
export function databaseView(app) {
	const body = h('div', { class: 'card raft' });
	panel(app, body, () => app.read('status').then(({ revision, database }) => ({ revision, ...database })), ({ revision, problem: cause, lag, logRows, logBytes, snapshotAt, compactionDelay }) => [
		facts({ Writes: cause ? badge('Failing', 'bad') : badge('Working', 'good'), ...(isPresent(lag) && {
			Lag: isoMillis(lag) < 1000 ? `${Math.round(isoMillis(lag))} ms` : duration(isoMillis(lag)),
			'Log size': [bytes(logBytes), h('small', {}, count(logRows, 'row'))],
			'Last snapshot': snapshotAt ? time(snapshotAt) : 'Unknown',
			Compaction: isoMillis(compactionDelay) > 0 ? `Due for ${duration(isoMillis(compactionDelay))}` : 'Up to date',
			Revision: revision,
		}) }),
		note('The lag is the time since this instance last read the log to its end. The housekeeper takes the snapshots, and deletes the rows before a snapshot ten minutes later.')]);
	return h('section', { 'aria-label': 'Database' }, h('h2', {}, 'Database'), body);
}

/** The view of the change feed, newest change first. */

import { badge, button, h, note } from './dom.js';
import { capitalized, instance, showEntriesHint, text, time } from './format.js';
import { listSection } from './list.js';

/** @typedef {import('./app.js').ClusterConsole} App */

const CHANGE_TONES = { PUT: 'accent', JOINED: 'good', RECOVERED: 'good', SUSPECT: 'warn', LOST: 'bad' };

const MEMBER_KEY = /^_cluster\/(?:servers|interpreters)\/(.+)$/s;
const JOB_KEY = /^_cluster\/jobs\/(?!!)(.+)$/s;
const LOCK_KEY = /^_cluster\/locks\/(.+?)(?:\/![^/]*)?$/s;

/** Locks change so often that they would displace all other rows. The entries under jobs are internal markers. */
const isRoutine = ({ about }) => /^_cluster\/(?:jobs|locks)\//.test(about);

const changeLabel = ({ kind, details }) => (details.cause?.endsWith('EXPIRED') ? 'Expired' : capitalized(kind));

/** Names the subject of a change as the other views name it. */
function subject(app, { about, lock }) {
	const [member, job, storedLock] = [MEMBER_KEY, JOB_KEY, LOCK_KEY].map((pattern) => pattern.exec(about)?.[1]);
	const label = member ? ['Member: ', instance(app, member)] : job ? ['Job: ', text(job)] : storedLock && ['Lock: ', text(lock ?? storedLock)];
	return label ? h('bdi', { title: about }, label) : text(about);
}

function changed(app, change) {
	const { kind, about, details } = change;
	return kind === 'EVENT' ? h('bdi', { title: about }, text(details.type ?? about))
		: kind === 'PUT' && app.settings.showEntries !== 'NONE' ? h('a', { href: app.link({ view: 'entries', key: about }) }, subject(app, change)) : subject(app, change);
}

/** Only the change that stores a ticket carries the name of a lock whose key is encoded, so the ticket's deletion borrows that name. */
function newestFirst({ changes }) {
	const stored = ({ about }) => LOCK_KEY.exec(about)?.[1];
	const names = new Map(changes.filter(({ details }) => details.lock).map((change) => [stored(change), change.details.lock]));
	return changes.map((change) => ({ ...change, lock: names.get(stored(change)) })).reverse();
}

/** @param {App} app */
export function changesView(app) {
	let showRoutine = false;
	return listSection(app, {
		part: 'changes', title: 'Changes', empty: 'No changes to show.', key: ({ revision }) => revision, rows: newestFirst,
		filter: () => !showRoutine && ((change) => !isRoutine(change)),
		remark: (_app, _answer, restart) => !app.route.search && button('Include internal changes', () => {
			showRoutine = !showRoutine;
			restart();
		}, { 'aria-pressed': String(showRoutine) }),
		footnote: () => app.settings.showEntries === 'NONE' && note('Keys are hidden, and a search does not find them. Set ', showEntriesHint('keys'), ' to show them.'),
		columns: () => [
			{ title: 'Change', kind: 'wide', cell: (change) => h('div', { class: 'change' }, badge(changeLabel(change), CHANGE_TONES[change.kind]), changed(app, change)) },
			{ title: 'Details', kind: 'wide', cell: ({ details }) => h('small', {}, Object.entries(details).filter(([name]) => name !== 'type' && name !== 'lock').sort()
				.map(([name, value], index) => [index > 0 && ', ', `${name} `, name === 'origin' || name === 'target' ? instance(app, value) : text(value)])) },
			{ title: 'Time', cell: (change) => time(change.time) },
			{ title: 'Revision', cell: ({ revision }) => revision },
		],
	});
}

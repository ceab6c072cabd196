/** The status banner, which summarizes the cluster's state above every view. */

import { facts, h, isPresent } from './dom.js';
import { bytes, count, duration, instance, isoMillis, number, sentence, text, time } from './format.js';

/** The threshold of the alert SubmarineClusterCompactionBehind. */
const COMPACTION_WARNING_MILLIS = 900_000;

/** Returns the content of the status banner, which consists of a color tone, a short title, and sentences that explain the status. */
export function verdict(status, jobs, tasks, quotas, localState, incidents) {
	const { quorum, database, reason, waitingFor, serverFailure } = status;
	// Only the instance that compacts the log knows at once that it has succeeded.
	const uncompacted = database && status.role === 'LEADER' && isoMillis(database.compactionDelay) > COMPACTION_WARNING_MILLIS;
	const available = status.status === 'AVAILABLE';
	const spare = quorum && quorum.reachable - quorum.needed;
	const electing = !available && spare >= 0 && Boolean(quorum) && !status.leader;
	const [tone, title] = status.status === 'STARTING' ? ['warn', 'Starting']
		: status.status === 'STOPPED' ? ['bad', 'Stopped']
			: !available && spare < 0 ? ['bad', 'No quorum'] : electing ? ['warn', 'Electing a leader']
				: !available ? ['bad', status.status === 'READ_ONLY' ? 'Read-only' : 'Unavailable']
					: serverFailure || uncompacted || quorum?.reachable < quorum?.voters ? ['warn', 'Degraded']
						: waitingFor ? ['warn', 'Waiting'] : ['good', quorum || database ? 'Healthy' : 'Available'];
	const voters = database ? `This instance ${database.problem ? 'cannot' : 'can'} write to the database, which stores all data of the cluster.`
		: !quorum ? 'This instance cannot tell which servers are reachable. To see that, open the console on a server.'
		: quorum.voters === 1 ? 'The cluster has only one server, so it cannot tolerate a server failure.'
			: `${quorum.reachable} of ${quorum.voters} servers ${quorum.reachable === 1 ? 'is' : 'are'} reachable${electing ? ', which is enough for a quorum. Writes wait until the servers have elected a Raft leader.'
				: !available ? `. A quorum requires ${quorum.needed}.`
				: spare > 0 ? `. The cluster can tolerate ${count(spare, 'server failure')}.`
				: '. If one of the reachable servers fails, the cluster loses its quorum.'}`;
	const concern = tone === 'good' && (jobs.needAttention ? 'jobs need attention' : tasks.length ? 'tasks need attention'
		: quotas.length ? 'a quota is running out' : incidents ? 'a failure occurred recently'
		: localState && 'some state is not shared');
	return { tone: concern ? 'warn' : tone, title: concern ? `${title}, but ${concern}` : title, lines: [voters, reason && sentence(reason),
		waitingFor && !reason?.includes(waitingFor) && [h('b', {}, 'Waiting: '), sentence(waitingFor)],
		serverFailure && !database && [h('b', {}, 'This server has failed: '), sentence(serverFailure)],
		uncompacted && [h('b', {}, 'Compaction: '), `Compaction is ${duration(isoMillis(database.compactionDelay))} overdue, so the log keeps growing. Check this instance's log for the cause.`],
		incidents,
		...jobs.lines,
		...tasks,
		...quotas,
		localState,
		!available && status.status !== 'STARTING' && 'The information below is the last state known to this instance and may be out of date.'] };
}

/** Returns the banner's lines about jobs. A paused job is listed so that nobody forgets it, but it is not a problem. */
export function jobReport(app, summary) {
	const kinds = Object.entries({ overdue: 'Overdue', longRunning: 'Long-running', failed: 'Last run failed', paused: 'Paused' }).filter(([kind]) => summary?.[kind].length);
	const links = (names) => [names.slice(0, 3).map((name, index) => [index > 0 && ', ', h('a', { href: app.link({ view: 'jobs', search: name }) }, text(name))]),
		names.length > 3 && ` and ${number(names.length - 3)} more`];
	return { needAttention: kinds.some(([kind]) => kind !== 'paused'), lines: kinds.map(([kind, label]) => [h('b', {}, `${label}: `), links(summary[kind])]) };
}

/** Returns the banner's lines about the types whose tasks have failed or cannot start. */
export function taskReport(app, types) {
	const kinds = { 'Tasks without a worker': types.filter(({ waiting, workers }) => waiting && !workers), 'Failed tasks': types.filter(({ failed }) => failed) };
	return Object.entries(kinds).filter(([, found]) => found.length).map(([label, found]) => [h('b', {}, `${label}: `),
		found.slice(0, 3).map(({ type }, index) => [index > 0 && ', ', h('a', { href: app.link({ view: 'tasks' }) }, text(type))]), found.length > 3 && ` and ${number(found.length - 3)} more`]);
}

/** Returns whether the instance is a server that has caught up. Until then, the store would wrongly appear to be empty. */
const hasData = ({ server, status, role }) => server && status !== 'STARTING' && role !== 'CLIENT';

export function figures(app) {
	const { leader, server, database } = app.status;
	return facts({
		'Raft leader': !database && (leader ? instance(app, leader) : 'None'),
		Log: isPresent(database?.lag) && bytes(database.logBytes),
		Entries: hasData(app.status) && [number(server.entries), h('small', {}, `${bytes(server.storeBytes)} of ${bytes(server.maxStoreBytes)}`)],
	});
}

export const QUOTA_TITLES = { sessions: 'Sessions of authenticated users', 'anonymous-sessions': 'Anonymous sessions', 'rate-limits': 'Rate limits', tasks: 'Tasks' };
const QUOTA_PROPERTIES = { sessions: 'sessions.max-size', 'anonymous-sessions': 'sessions.anonymous-max-size', 'rate-limits': 'rate-limits.max-size', tasks: 'tasks.max-size' };

/** The threshold of the alert SubmarineClusterQuotaNearlyFull. */
export const QUOTA_WARNING = 0.8;

export const readQuotas = async (app) => (hasData(app.status) ? (await app.read('quotas')).quotas : []);

/** Returns the banner's lines about the quotas that are nearly full. */
export function quotaReport(quotas) {
	return quotas.filter((quota) => quota.bytes > QUOTA_WARNING * quota.maxBytes).map((quota) => [h('b', {}, `${QUOTA_TITLES[quota.name] ?? quota.name}: `),
		`The quota is ${Math.round(100 * quota.bytes / quota.maxBytes)}% full. A full quota ${quota.name === 'tasks' ? 'rejects new tasks' : 'evicts entries'}.`,
		QUOTA_PROPERTIES[quota.name] && [' Check for a flood of requests, or increase ', h('code', {}, `submarine.cluster.${QUOTA_PROPERTIES[quota.name]}`), '.']]);
}

/** Returns the banner's line about the key-value store, if the store is nearly full. */
export function storeReport(status) {
	const used = hasData(status) ? status.server.storeBytes / status.server.maxStoreBytes : 0;
	return used > QUOTA_WARNING ? [[h('b', {}, 'Key-value store: '), `The store is ${Math.round(100 * used)}% full. A full store rejects new data. Delete entries, or increase `,
		h('code', {}, 'submarine.cluster.metadata.max-store-size'), '.']] : [];
}

export const readIncidents = async (app) => (hasData(app.status) ? (await app.read('incidents')).incidents : []);

/** Returns the banner's line about recent failures. */
export function incidentReport(app, incidents) {
	return incidents.length > 0 && [h('b', {}, 'Last hour: '), h('a', { href: app.link({ view: 'overview' }) }, count(incidents.length, 'lost instance')), ', last detected ', time(incidents[0].time), '.'];
}

export const readLocalState = async (app) => (await app.read('local-state')).findings;

export const localStateReport = (app, findings) => findings.length > 0 && [h('b', {}, 'Local state: '),
	h('a', { href: app.link({ view: 'overview' }) }, count(findings.length, 'item')), ` ${findings.length === 1 ? 'is' : 'are'} not shared between the instances.`];

/** The overview, which combines the servers, the findings that need attention, and the first rows of the lists. */

import { QUOTA_TITLES, QUOTA_WARNING, readIncidents, readLocalState, readQuotas } from './banner.js';
import { badge, h, note, table } from './dom.js';
import { bytes, instance, number, text, time } from './format.js';
import { JOBS } from './jobs-view.js';
import { gauge, listSection } from './list.js';
import { LOCKS } from './locks-view.js';
import { MEMBERS } from './members-view.js';
import { optionalSection } from './panel.js';
import { serversSection } from './servers.js';
import { typeTable } from './tasks-view.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/** @param {App} app */
export const overviewView = (app) => [localStateSection(app), serversSection(app), incidentsSection(app), listSection(app, JOBS, true),
	optionalSection(app, 'Tasks', async () => (await app.read('tasks')).types, (types) => typeTable(app, types)), quotasSection(app), listSection(app, MEMBERS, true), listSection(app, LOCKS, true)];

function quotasSection(app) {
	const load = async () => (await readQuotas(app))
		.filter(({ entries, evictions, rejections }) => entries + evictions + rejections > 0);
	return optionalSection(app, 'Quotas', load, (quotas) => table([
		{ title: 'Quota', kind: 'wide', cell: ({ name }) => QUOTA_TITLES[name] ?? name },
		gauge('Memory', 'bytes', 'maxBytes', bytes, QUOTA_WARNING),
		{ title: 'Entries', cell: ({ entries }) => number(entries) },
		{ title: 'Evictions', cell: ({ evictions }) => number(evictions) },
		{ title: 'Rejections', cell: ({ name, rejections }) => (name === 'tasks' ? '–' : rejections ? badge(number(rejections), 'warn') : 0) },
	], quotas.map((quota) => ({ ...quota, usage: quota })), ({ name }) => name));
}

/** The cluster records a crash when the member's lease expires, and leases do not expire while the cluster is unavailable. */
function incidentsSection(app) {
	return optionalSection(app, 'Crashes of the last hour', () => readIncidents(app), (incidents) => [table([
		{ title: 'Event', cell: () => badge('Instance lost', 'bad') },
		{ title: 'Detected', cell: (incident) => [time(incident.time), h('small', {}, new Date(incident.time).toLocaleTimeString())] },
		{ title: 'Instance', cell: ({ member, hostName }) => [instance(app, member), hostName ? h('small', {}, text(hostName)) : null] },
		{ title: 'Details', kind: 'widest', cell: () => 'The instance crashed, or lost contact with the cluster, before this time.' },
	], incidents, (incident) => `${incident.time} ${incident.member}`),
	note(`A crash is normally detected within seconds. A crash during an outage is detected only after the ${app.status.database ? 'database' : 'quorum'} has returned.`)]);
}

/** Findings of the same kind share a row, so that their remedy appears only once. */
function localStateSection(app) {
	return optionalSection(app, 'Local state', () => readLocalState(app), (findings) => [table([
		{ title: 'ID', cell: (group) => group.map(({ id }) => h('div', {}, text(id))) },
		{ title: 'Problem', kind: 'wide', cell: ([first]) => text(first.problem) },
		{ title: 'Remedy', kind: 'wide', cell: ([first]) => text(first.remedy) },
	], [...Map.groupBy(findings, (finding) => finding.problem + finding.remedy).values()], ([first]) => first.id), note('This state is not shared between instances. The list may be incomplete. If an item is intended, add its ID to ',
		h('code', {}, 'submarine.cluster.local-state.ignore'), '.')]);
}

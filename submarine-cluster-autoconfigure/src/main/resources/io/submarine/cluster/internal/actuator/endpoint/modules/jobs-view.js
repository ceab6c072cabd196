/** The view of the scheduled jobs, and the operations on a job. */

import { confirmOperation } from './dialog.js';
import { badge, button, h, isPresent, note } from './dom.js';
import { age, capitalized, duration, instance, isoMillis, number, showEntriesHint, text, time, visible } from './format.js';

const JOB_TONES = { RUNNING: 'accent', SUCCEEDED: 'good', FAILED: 'bad', INTERRUPTED: 'warn' };

function jobRun(app, run) {
	const took = run.duration && isoMillis(run.duration);
	return [badge(capitalized(run.outcome), JOB_TONES[run.outcome]), run.manual && badge('Manual'), run.attempt > 1 && badge(`Attempt ${run.attempt}`), time(run.started),
		h('small', {}, 'on ', instance(app, run.instance), isPresent(took) && `, took ${took < 1000 ? `${Math.round(took)} ms` : duration(took)}`),
		run.failure && h('small', { class: 'failure' }, text(run.failure), isPresent(run.message) && [': ', h('bdi', {}, visible(run.message))])];
}

export function runHistory(app, { lastRun, lastFailure, history: runs }) {
	const item = (run) => h('div', { class: 'job-run unsearched', 'data-key': run.token }, jobRun(app, run), h('small', {}, 'started ', new Date(run.started).toLocaleString()));
	return !lastRun ? 'None yet' : [jobRun(app, lastRun),
		lastFailure && lastFailure.token !== lastRun.token && h('details', { 'data-key': 'failure' }, h('summary', {}, 'Last failure ', time(lastFailure.started)), item(lastFailure)),
		runs.length > 1 && h('details', { 'data-key': 'history' }, h('summary', {}, `Last ${runs.length} runs`), runs.map(item))];
}

function nextJobRun({ nextRun, lastRun, runRequested, overdue }) {
	const blocked = nextRun && lastRun?.outcome === 'RUNNING' && age(nextRun) > 0;
	return [overdue && h('div', {}, badge('Overdue', 'warn')),
		blocked ? 'After the current run' : nextRun ? [time(nextRun), h('small', {}, new Date(nextRun).toLocaleString())] : !runRequested && '–',
		runRequested && h('small', {}, 'Manual run requested ', time(runRequested))];
}

/** @type {import('./list.js').List} */
export const JOBS = {
	part: 'jobs', title: 'Jobs', empty: 'No jobs yet. To create a job, annotate a method with @Scheduled(scheduler = "clusterScheduler"), or register one with the ClusterScheduler bean.', key: ({ name }) => name,
	footnote: (app, { jobs }) => app.settings.showEntries !== 'VALUES' && jobs.some(({ lastFailure }) => lastFailure)
		&& note('Exception messages are hidden because they can contain private data. Set ', showEntriesHint('values'), ' to show them.'),
	columns: (app) => [
		{ title: 'Job', kind: 'widest', cell: ({ name, schedule, paused, disabled, removed, longRunning }) => [text(name), paused && badge('Paused', 'warn'),
			disabled && !removed && badge('Disabled'), removed && badge('Not on any instance'), longRunning && badge('Long-running', 'warn'), h('small', {}, text(schedule))] },
		{ title: 'Last run', kind: 'medium', cell: (job) => runHistory(app, job) },
		{ title: 'Next run', cell: nextJobRun },
		{ title: 'Missed runs', kind: 'narrow', cell: ({ missed }) => (missed ? badge(number(missed), 'warn') : 0) },
		app.writable && { title: 'Actions', kind: 'actions', cell: ({ name, paused, disabled, lastRun }) => h('div', { class: 'row' },
			!disabled && jobButton(app, name, 'run'), jobButton(app, name, paused ? 'resume' : 'pause'),
			lastRun?.outcome === 'RUNNING' && jobButton(app, name, 'stop', lastRun.token)) },
	],
};

const JOB_OPERATIONS = {
	run: ['Run now', 'The job runs once, even if it is paused. If a run is in progress, the new run starts when that run has finished.'],
	pause: ['Pause', 'No instance starts a scheduled run until you resume the job, even after a deployment. A run that is in progress continues.'],
	stop: ['Stop', 'The run that is in progress loses its lock, and its thread is interrupted. Later runs start as scheduled.'],
	resume: ['Resume', 'Cron runs that were due during the pause are not caught up. A job with a fixed rate or delay runs immediately if its interval has elapsed.'],
};

/** The buttons for pausing and resuming share a key, so that the keyboard focus survives the change. The token identifies the run to stop. */
function jobButton(app, job, verb, token) {
	const [action, explanation] = JOB_OPERATIONS[verb];
	return button(action, () => confirmOperation(app, {
		operation: verb === 'stop' ? 'jobs/stop' : `${verb}-job`, action, dangerous: verb === 'stop', title: [`${capitalized(verb)} `, text(job), '?'],
		parameters: () => ({ job, token: token && String(token) }), content: h('p', {}, explanation),
	}), { 'aria-label': `${action}: ${visible(job)}`, 'data-key': verb === 'resume' ? 'pause' : verb });
}

/** The view of the tasks, which counts each type and lists the tasks of the selected type, and the operations on a task. */

import { confirmOperation } from './dialog.js';
import { badge, button, h, isPresent, note, table } from './dom.js';
import { capitalized, duration, isoMillis, number, showEntriesHint, text, time, visible } from './format.js';
import { runHistory } from './jobs-view.js';
import { listSection } from './list.js';
import { panel } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

const TONES = { RUNNING: 'accent', PAUSED: 'warn', FAILED: 'bad' };

/** The key of the route selects the tasks to list. It consists of a state, a colon and a type. */
const link = (app, state, type, label) => (app.settings.showEntries === 'NONE' ? label : h('a', { href: app.link({ view: 'tasks', key: `${state}:${type}` }) }, label));

export function typeTable(app, types) {
	const counter = (state) => ({ title: capitalized(state), cell: (row) => (row[state] ? link(app, state, row.type, number(row[state])) : 0) });
	return table([
		{ title: 'Type', kind: 'widest', cell: ({ type }) => link(app, 'all', type, text(type)) },
		counter('waiting'), counter('running'), counter('failed'),
		{ title: 'Due for', cell: ({ overdue }) => (isoMillis(overdue) >= 1000 ? duration(isoMillis(overdue)) : '–') },
		{ title: 'Workers', cell: ({ workers }) => (workers ? number(workers) : badge('No worker', 'warn')) },
	], types, ({ type }) => type);
}

/** @param {App} app */
export function tasksView(app) {
	const body = h('div', { class: 'card' });
	panel(app, body, () => app.read('tasks'), ({ types, more }) => (types.length === 0 ? note('No tasks yet. To run tasks, annotate a method with @TaskHandler.') : [typeTable(app, types),
		more && note('Only the first 1,000 types are shown.'),
		types.some(({ workers }) => !workers) && note('No running instance has a handler for the types that are marked "No worker". Their tasks wait until such an instance starts.'),
		app.settings.showEntries === 'NONE' && note('Individual tasks are hidden because their IDs can contain private data. Set ', showEntriesHint('keys'), ' to show them.')]));
	const [, state, type] = /^([a-z]+):(.+)$/s.exec(app.route.key ?? '') ?? [];
	return [h('section', { 'aria-label': 'Task types' }, h('h2', {}, 'Task types'), body), ...(type ? [listSection(app, taskList(state, type))] : [])];
}

/** @returns {import('./list.js').List} */
const taskList = (selected, type) => ({
	part: 'tasks', title: `${capitalized(selected)} tasks`, empty: 'No tasks.', key: ({ id }) => id,
	read: (app, page) => app.read(`tasks/${selected}`, { ...page, type }),
	remark: () => badge(text(type)),
	footnote: (app, { tasks }) => app.settings.showEntries !== 'VALUES' && tasks.some(({ history }) => history.some(({ failure }) => failure))
		&& note('Exception messages are hidden because they can contain private data. Set ', showEntriesHint('values'), ' to show them.'),
	columns: (app) => [
		{ title: 'Task', kind: 'wide', cell: ({ id, state, group, schedule }) => [text(id), badge(capitalized(state), TONES[state]),
			isPresent(group) && h('small', {}, 'group ', text(group)), schedule && h('small', {}, text(schedule))] },
		{ title: 'Last run', kind: 'wide', cell: ({ history }) => runHistory(app, { history, lastRun: history[0], lastFailure: history.find(({ outcome }) => outcome === 'FAILED') }) },
		{ title: 'Next run', cell: ({ nextRun }) => (nextRun ? time(nextRun) : '–') },
		app.writable && { title: 'Actions', kind: 'actions', cell: (task) => h('div', { class: 'row' },
			(task.state === 'FAILED' || (task.state === 'WAITING' && !task.schedule && task.history.length > 0)) && taskButton(app, type, task, 'retry'),
			task.state === 'RUNNING' && taskButton(app, type, task, 'stop'), taskButton(app, type, task, 'cancel')) },
	],
});

const EXPLANATIONS = {
	retry: 'The task runs again as soon as a worker is free. A failed task gets all of its retries again.',
	stop: 'The run loses its lock, and its thread is interrupted. A task without a schedule is then kept as failed.',
	cancel: 'The task is deleted with its data and its schedule. A run that is in progress is interrupted.',
};

/** The token restricts the operation to the run that the operator has seen. */
function taskButton(app, type, { id, history }, verb) {
	return button(capitalized(verb), () => confirmOperation(app, {
		operation: `tasks/${verb}`, action: `${capitalized(verb)} task`, dangerous: verb !== 'retry', title: [`${capitalized(verb)} `, text(id), '?'],
		parameters: () => ({ type, id, token: String(history[0]?.token ?? 0) }), content: h('p', {}, EXPLANATIONS[verb]), dismiss: 'Close',
	}), { 'aria-label': `${capitalized(verb)}: ${visible(id)}` });
}

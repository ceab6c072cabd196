/** Renders a part of the endpoint as a table with paging and a search. */

import { badge, h, isPresent, note, show, table } from './dom.js';
import { number } from './format.js';
import { PAGE_SIZE, Pages, panel, searchBox } from './panel.js';

/** @typedef {import('./app.js').ClusterConsole} App */

/**
 * @typedef {object} List
 * @property {string} part the part of the endpoint, which is also the name of the view and of the response's array
 * @property {string} title
 * @property {string} empty the text for a list without rows
 * @property {(row: any) => string} key identifies a row, and is the "after" parameter for the rows that follow it
 * @property {(app: App, answer: any) => (import('./dom.js').Column | false)[]} columns
 * @property {(app: App, page: object) => Promise<any>} [read] requests a page, if that needs more than the name of the part
 * @property {(answer: any) => any[]} [rows] returns the rows of a response in the order in which they are displayed
 * @property {(app: App) => ((row: any) => boolean) | false} [filter] selects the rows to show when there is no search
 * @property {(app: App, answer: any, restart: () => void) => import('./dom.js').Content} [remark] appears next to the title
 * @property {(app: App, answer: any) => import('./dom.js').Content} [footnote]
 */

const PREVIEW_SIZE = 6;
const SCAN_BATCH = 1000;

/** The number of rows that are examined for one page, which bounds the load of a search that finds little. */
const SCAN_LIMIT = 10_000;

const comparable = (value) => value.toLowerCase().replace(/\s/g, '');

/**
 * Returns whether a row matches a search. The search examines the rendered cells and their tooltips, so that it finds whatever the row
 * displays. It skips buttons and the content that is marked as "unsearched".
 */
function isFound(columns, row, search) {
	const cells = h('div', {}, columns.filter((column) => column && column.kind !== 'actions').map(({ cell }) => cell(row)));
	cells.querySelectorAll('.unsearched').forEach((element) => element.remove());
	return [cells.textContent, ...Array.from(cells.querySelectorAll('bdi[title]'), ({ title }) => title)].some((value) => comparable(value).includes(comparable(search)));
}

/** Loads one page of the rows that match the search or the list's filter. */
async function loadPage(app, list, { limit, after, search }) {
	const filter = list.filter?.(app);
	const rows = [];
	for (let examined = SCAN_BATCH; ; examined += SCAN_BATCH) {
		const page = { limit: search || filter ? SCAN_BATCH : limit, after };
		const answer = await (list.read?.(app, page) ?? app.read(list.part, page));
		const columns = list.columns(app, answer);
		for (const row of list.rows?.(answer) ?? answer[list.part]) {
			if (search ? isFound(columns, row, search) : !filter || filter(row)) {
				if (rows.length === limit) {
					return { answer, rows, next: list.key(rows.at(-1)) };
				}
				rows.push(row);
			}
		}
		after = answer.next;
		if (!isPresent(after) || rows.length === limit || examined >= SCAN_LIMIT) {
			return { answer, rows, next: after, incomplete: isPresent(after) && rows.length < limit };
		}
	}
}

/**
 * @param {App} app
 * @param {List} list
 * @param {boolean} preview whether to show only the first rows, with a link to the list's own view
 */
export function listSection(app, list, preview = false) {
	const pages = new Pages();
	const remarks = h('span', { class: 'row' });
	const body = h('div', { class: 'card' });
	const restart = () => {
		pages.reset();
		poller.refresh();
	};
	const load = async () => {
		const wanted = { limit: preview ? PREVIEW_SIZE : PAGE_SIZE, after: pages.after, search: !preview && app.route.search };
		return { ...await loadPage(app, list, wanted), wanted };
	};
	const poller = panel(app, body, load, ({ answer, rows, next, incomplete, wanted }) => {
		show(remarks, !wanted.search && answer.total > 0 && badge(number(answer.total)), list.remark?.(app, answer, restart),
			preview && next && h('a', { href: app.link({ view: list.part }), 'data-key': 'all' }, `More ${list.part}`));
		return [rows.length ? table(list.columns(app, answer), rows, list.key) : !incomplete && note(wanted.search || wanted.after ? 'No results found.' : list.empty),
			incomplete && note(`This page covers ${number(SCAN_LIMIT)} ${list.part}, of which ${number(rows.length)} matched. Click Next to examine more.`),
			list.footnote?.(app, answer), !preview && pages.controls(next, () => poller.refresh())];
	});
	return h('section', { 'aria-label': list.title }, h('div', { class: 'row' }, h('h2', {}, list.title), remarks,
		!preview && searchBox(app, `Search ${list.part}`, restart)), body);
}

export function gauge(title, used, capacity, format, high = 0.9) {
	return { title, cell: ({ usage }) => {
		const values = { ...usage, ...usage.last };
		const [part, all] = [values[used], values[capacity]];
		return Number.isFinite(part) && all > 0 && Number.isFinite(all)
			? [h('span', { class: 'number' }, format(part, all)), h('meter', { value: part / all, high, optimum: 0, 'aria-hidden': 'true' })] : '–';
	} };
}

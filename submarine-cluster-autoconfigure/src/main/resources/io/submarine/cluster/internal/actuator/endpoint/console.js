/**
 * The web console for the "cluster" Actuator endpoint, implemented as the custom element <cluster-console>.
 *
 * Each panel polls one part of the endpoint, builds the desired DOM with h(), and calls show() to update the page to match.
 * All data from the cluster is untrusted. It is only ever inserted as a text node or an attribute value, never as markup.
 */

/** The URL of the endpoint. It is derived from this script's own URL, so it is correct behind any proxy or context path. */
const ENDPOINT = ((url) => url.origin + url.pathname.replace(/\/$/, ''))(new URL(import.meta.url));

const POLL_MILLIS = 2000;
const STATUS_TIMEOUT_MILLIS = 5000;
const READ_TIMEOUT_MILLIS = 30_000;
const WRITE_TIMEOUT_MILLIS = 90_000;
const PAGE_SIZE = 100;
const PREVIEW_SIZE = 6;
const RESERVED = '_cluster/';
const TICKETS = `${RESERVED}locks/`;
const JOB_ELECTIONS = 'scheduled-tasks/';

// Elements

/** Creates an element. Properties whose values are functions become event handlers, and all other properties become attributes. */
function h(tag, properties, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(properties)) {
		if (typeof value === 'function') {
			element[name] = value;
		}
		else if (isPresent(value)) {
			element.setAttribute(name, value === true ? '' : value);
		}
	}
	element.append(...children.flat(Infinity).filter(isPresent));
	return element;
}

const isPresent = (value) => value !== undefined && value !== null && value !== false;

/**
 * Updates the children of a parent to match the given nodes. Only the differences are applied, so that focus, selection and scroll
 * position survive a refresh.
 */
function show(parent, ...children) {
	const identity = (node) => `${node.nodeName} ${node.dataset?.key ?? ''}`;
	const unused = Map.groupBy(parent.childNodes, identity);
	const nodes = children.flat(Infinity).filter(isPresent).map((child) => {
		const wanted = child instanceof Node ? child : new Text(child);
		const present = unused.get(identity(wanted))?.shift();
		return present ? update(present, wanted) : wanted;
	});
	unused.forEach((rest) => rest.forEach((node) => node.remove()));
	nodes.forEach((node, index) => parent.childNodes[index] === node || parent.insertBefore(node, parent.childNodes[index] ?? null));
}

function update(present, wanted) {
	if (present instanceof Text) {
		if (present.data !== wanted.data) {
			present.data = wanted.data;
		}
		return present;
	}
	// Keep the "open" attribute, so that a refresh does not collapse a <details> element that the user has expanded.
	present.getAttributeNames().filter((name) => name !== 'open' && !wanted.hasAttribute(name)).forEach((name) => present.removeAttribute(name));
	for (const { name, value } of wanted.attributes) {
		if (present.getAttribute(name) !== value) {
			present.setAttribute(name, value);
		}
	}
	present.onclick = wanted.onclick;
	show(present, [...wanted.childNodes]);
	return present;
}

const spelledOut = (character) => `⟨U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}⟩`;

/** Replaces invisible characters with their code points. Otherwise, two different keys could look identical. */
const visible = (value) => String(value).replace(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, spelledOut);

/** Like visible(), but also replaces leading, trailing, repeated and non-ASCII spaces, which are hard to recognize in a name. */
const visibleName = (value) => visible(value).replace(/(?! )\p{Zs}|^ | $|(?<= ) /gu, spelledOut);

/** Renders a name, and allows a long name to wrap after a separator and between the words of a name in camel case. */
const text = (value) => h('bdi', {}, visibleName(value).split(/(?<=[/.#$_])(?=[a-zA-Z])|(?<=[a-z])(?=[A-Z][a-z])/).map((part, index) => [index > 0 && h('wbr', {}), part]));
const badge = (label, tone = 'plain') => h('span', { class: `badge ${tone}` }, label);
const note = (...content) => h('p', { class: 'note' }, content);
const problem = (error) => h('p', { class: 'problem' }, sentence(error.message));
const button = (label, onclick, properties = {}) => h('button', { type: 'button', 'data-key': label, onclick, ...properties }, label);
const field = (label, control) => h('label', {}, label, control);

const facts = (values) => h('dl', { class: 'facts' }, Object.entries(values).filter(([, value]) => isPresent(value))
	.map(([name, value]) => h('div', { 'data-key': name }, h('dt', {}, name), h('dd', {}, value))));

function table(columns, rows, key) {
	const shown = columns.filter(isPresent);
	return h('table', {},
		h('thead', {}, h('tr', {}, shown.map(({ title, kind }) => h('th', { scope: 'col', class: kind },
			kind === 'actions' ? h('span', { class: 'unseen' }, title) : title)))),
		h('tbody', {}, rows.map((row) => h('tr', { 'data-key': key(row) },
			shown.map(({ title, kind, cell }) => h('td', { class: kind, 'data-label': title }, cell(row)))))));
}

// Formatting of numbers, times and text

const number = (value) => value.toLocaleString('en');
const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
const capitalized = (word) => word.charAt(0).toUpperCase() + word.slice(1).toLowerCase();

/** Formats a message as a sentence. The first word is capitalized only if it is a plain word rather than an address or identifier. */
const sentence = (message) => visible(message).replace(/^[a-z](?=[a-z]*[ ,])/, (letter) => letter.toUpperCase()).replace(/\.?$/, '.');

/** Formats one or more byte counts, all in the unit that suits the last value. */
function bytes(...sizes) {
	const power = Math.min(4, Math.floor(Math.log2(Math.max(1, sizes.at(-1))) / 10));
	const digits = power && sizes.at(-1) / 1024 ** power < 100 ? 1 : 0;
	return `${sizes.map((size) => (size / 1024 ** power).toFixed(digits)).join(' / ')} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

function duration(millis) {
	const [size, unit] = [[86_400_000, 'd'], [3_600_000, 'h'], [60_000, 'min']].find(([each]) => millis >= 2 * each) ?? [1000, 's'];
	return `${Math.round(millis / size)} ${unit}`;
}

function isoMillis(iso) {
	const [, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(iso) ?? [];
	return (hours * 3600 + minutes * 60 + Number(seconds)) * 1000;
}

/** The number of milliseconds by which the instance's clock is ahead of the browser's clock. */
let clockOffset = 0;

const age = (instant) => Date.now() + clockOffset - Date.parse(instant);

function time(instant, label) {
	const millis = age(instant);
	const relative = Math.abs(millis) < 1000 ? 'now' : millis > 0 ? `${duration(millis)} ago` : `in ${duration(-millis)}`;
	return Number.isNaN(millis) ? '–' : h('time', { datetime: instant, title: new Date(instant).toString() }, label ?? relative);
}

/** Indents or compacts valid JSON by changing only its whitespace. Parsing and serializing the JSON would round large numbers. */
function layOutJson(json, indented) {
	let depth = 0;
	const line = () => (indented ? `\n${'  '.repeat(Math.min(depth, 20))}` : '');
	return json.replace(/"(?:[^"\\]|\\.)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, (token) => {
		switch (token) {
			case '{': case '[': depth++; return token + line();
			case '}': case ']': depth--; return line() + token;
			case ',': return token + line();
			case ':': return indented ? ': ' : token;
			default: return token.startsWith('"') ? token : token.replace(/\s/g, '');
		}
	});
}

function isJson(value) {
	try {
		JSON.parse(value);
		return true;
	}
	catch {
		return false;
	}
}

const base64 = (value) => btoa(Array.from(new TextEncoder().encode(value), (byte) => String.fromCharCode(byte)).join(''));

// Requests

/**
 * A failed request. The kind is "problem" (an error response from the endpoint itself), "login" (the user must sign in), "forbidden"
 * (HTTP 403) or "unanswered" (no response, or an unexpected response).
 */
class Failure extends Error {

	constructor(kind, message, outcomeUnknown = false) {
		super(message);
		Object.assign(this, { kind, outcomeUnknown });
	}

}

async function request(path, parameters = {}, { timeout = READ_TIMEOUT_MILLIS, headers, ...options } = {}) {
	const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)));
	let response;
	let body;
	try {
		response = await fetch(ENDPOINT + path + (query && `?${query}`), {
			...options, cache: 'no-store', redirect: 'manual', signal: AbortSignal.timeout(timeout),
			// X-Requested-With prevents Spring Security from triggering the browser's password dialog and from redirecting to this
			// request after a login.
			headers: { Accept: 'application/json', 'X-Requested-With': 'XMLHttpRequest', ...headers },
		});
		body = await response.text();
	}
	catch (error) {
		throw new Failure('unanswered', error.name === 'TimeoutError' ? `This instance did not respond within ${duration(timeout)}.` : 'This instance cannot be reached.', true);
	}
	const answer = isJson(body) ? JSON.parse(body) : null;
	if (response.ok && answer) {
		// Ignore small offsets, because the Date header has a resolution of one second and some web servers cache its value.
		const offset = Date.parse(response.headers.get('Date')) - Date.now();
		clockOffset = Math.abs(offset) > 5000 ? offset : 0;
		return answer;
	}
	if (answer?.outcome) {
		throw new Failure('problem', answer.detail, answer.outcome === 'UNKNOWN');
	}
	if (response.type === 'opaqueredirect' || response.status === 401 || response.ok) {
		throw new Failure('login', 'Your session has expired. Reload the page to sign in again.', response.ok);
	}
	if (response.status === 403) {
		throw new Failure('forbidden', 'You are not allowed to perform this request (HTTP 403).');
	}
	throw new Failure('unanswered', `The request failed with HTTP status ${response.status}${answer?.detail ? `: ${answer.detail}` : ''}`, response.status >= 500);
}

/** Sends a write operation. The CSRF token is fetched before each operation, because the token changes with the HTTP session. */
async function post(path, parameters) {
	const { header, token } = await request('', { console: 'csrf' }).catch((error) => {
		throw new Failure(error.kind, error.message);
	});
	const send = (value) => request(path, {}, {
		method: 'POST', body: JSON.stringify(parameters), timeout: WRITE_TIMEOUT_MILLIS,
		headers: { 'Content-Type': 'application/json', ...(header && { [header]: value }) },
	});
	return send(token).catch((error) => {
		// With csrf.spa(), Spring Security accepts only the unmasked token from its cookie, so retry with that token.
		const cookie = /(?:^|; )XSRF-TOKEN=([^;]+)/.exec(document.cookie)?.[1];
		return error.kind === 'forbidden' && header && cookie ? send(cookie) : Promise.reject(error);
	});
}

/** Repeatedly loads and renders data, one request at a time, until the element is removed from the page. */
class Poller {

	#round = 0;
	#timer;

	constructor(app, element, load, draw) {
		Object.assign(this, { app, element, load, draw });
		app.pollers.add(this);
		queueMicrotask(() => this.refresh());
	}

	/** Reloads the data now. The response to any earlier request is discarded, because it may belong to a different page or search. */
	async refresh() {
		clearTimeout(this.#timer);
		if (!this.element.isConnected) {
			this.app.pollers.delete(this);
			return;
		}
		const round = ++this.#round;
		const started = performance.now();
		const [data, error] = await this.load().then((loaded) => [loaded], (failure) => [undefined, failure]);
		if (round === this.#round && this.element.isConnected) {
			// Poll less often if the request was slow, to limit the load on the instance.
			const pause = error ? POLL_MILLIS : Math.min(Math.max(POLL_MILLIS, 5 * (performance.now() - started)), 5 * POLL_MILLIS);
			this.#timer = setTimeout(() => this.app.isLive && this.refresh(), pause);
			this.draw(data, error);
		}
	}

}

/**
 * Creates a poller that renders into an element. If a request fails, the last content stays visible below the error, unless the
 * endpoint itself reported the error. If the instance cannot be reached at all, only the status banner shows the error.
 */
function panel(app, element, load, render) {
	let last;
	show(element, note('Loading…'));
	return new Poller(app, element, load, (data, error) => {
		last = data ?? (error.kind === 'problem' ? undefined : last);
		show(element, error && !(last && app.failure) && problem(error), last && render(last));
	});
}

/** Tracks the current page of a list with cursor-based pagination, where each page names the item after which the next page starts. */
class Pages {

	#starts = [];

	get after() {
		return this.#starts.at(-1);
	}

	reset() {
		this.#starts = [];
	}

	/**
	 * Renders the paging buttons. They use aria-disabled instead of disabled, so that keyboard focus is not lost on the first or
	 * last page.
	 */
	controls(next, refresh) {
		const starts = this.#starts;
		const turn = (label, target) => button(label, () => {
			this.#starts = target ?? starts;
			refresh();
		}, { 'aria-disabled': !target && 'true' });
		return (starts.length > 0 || isPresent(next)) && h('div', { class: 'row pager' },
			h('small', {}, `Page ${starts.length + 1}`),
			turn('Previous', starts.length ? starts.slice(0, -1) : null), turn('Next', isPresent(next) ? [...starts, next] : null));
	}

}

function searchBox(app, label, onSearch) {
	let timer;
	const input = h('input', { type: 'search', class: 'rest', placeholder: label, 'aria-label': label, value: app.route.search, spellcheck: 'false', autocapitalize: 'off', maxlength: 512 });
	input.oninput = () => {
		clearTimeout(timer);
		timer = setTimeout(() => {
			if (input.isConnected) {
				app.remember({ search: input.value });
				onSearch();
			}
		}, 250);
	};
	return input;
}

// Status banner

/** The threshold of the alert SubmarineClusterCompactionBehind. */
const COMPACTION_WARNING_MILLIS = 900_000;

/** Returns the content of the status banner, which consists of a color tone, a short title, and sentences that explain the status. */
function verdict(status, jobs, quotas, localState, incidents) {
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
	const concern = tone === 'good' && (jobs.needAttention ? 'jobs need attention' : quotas.length ? 'a quota is running out' : incidents ? 'a failure occurred recently'
		: localState && 'some state is not shared');
	return { tone: concern ? 'warn' : tone, title: concern ? `${title}, but ${concern}` : title, lines: [voters, reason && sentence(reason),
		waitingFor && !reason?.includes(waitingFor) && [h('b', {}, 'Waiting: '), sentence(waitingFor)],
		serverFailure && !database && [h('b', {}, 'This server has failed: '), sentence(serverFailure)],
		uncompacted && [h('b', {}, 'Compaction: '), `Compaction is ${duration(isoMillis(database.compactionDelay))} overdue, so the log keeps growing. Check this instance's log for the cause.`],
		incidents,
		...jobs.lines,
		...quotas,
		localState,
		!available && status.status !== 'STARTING' && 'The information below is the last state known to this instance and may be out of date.'] };
}

/** Returns the banner's lines about jobs. A paused job is listed so that nobody forgets it, but it is not a problem. */
function jobReport(app, summary) {
	const kinds = Object.entries({ overdue: 'Overdue', longRunning: 'Long-running', failed: 'Last run failed', paused: 'Paused' }).filter(([kind]) => summary?.[kind].length);
	const links = (names) => [names.slice(0, 3).map((name, index) => [index > 0 && ', ', h('a', { href: app.link({ view: 'jobs', search: name }) }, text(name))]),
		names.length > 3 && ` and ${number(names.length - 3)} more`];
	return { needAttention: kinds.some(([kind]) => kind !== 'paused'), lines: kinds.map(([kind, label]) => [h('b', {}, `${label}: `), links(summary[kind])]) };
}

/** Returns whether the instance is a server that has caught up. Until then, the store would wrongly appear to be empty. */
const hasData = ({ server, status, role }) => server && status !== 'STARTING' && role !== 'CLIENT';

function figures(app) {
	const { leader, server, database } = app.status;
	return facts({
		'Raft leader': !database && (leader ? instance(app, leader) : 'None'),
		Log: isPresent(database?.lag) && bytes(database.logBytes),
		Entries: hasData(app.status) && [number(server.entries), h('small', {}, `${bytes(server.storeBytes)} of ${bytes(server.maxStoreBytes)}`)],
	});
}

/** Names an instance by its host and HTTP port if they are known, and otherwise by its member ID. */
const instance = (app, id) => h('bdi', { title: id }, text(app.locations.get(id)?.httpAddress ?? id));

// Lists

function gauge(title, used, capacity, format, high = 0.9) {
	return { title, cell: ({ usage }) => {
		const values = { ...usage, ...usage.last };
		const [part, all] = [values[used], values[capacity]];
		return Number.isFinite(part) && all > 0 && Number.isFinite(all)
			? [h('span', { class: 'number' }, format(part, all)), h('meter', { value: part / all, high, optimum: 0, 'aria-hidden': 'true' })] : '–';
	} };
}

const JOB_TONES = { RUNNING: 'accent', SUCCEEDED: 'good', FAILED: 'bad', INTERRUPTED: 'warn' };
const CHANGE_TONES = { PUT: 'accent', JOINED: 'good', RECOVERED: 'good', SUSPECT: 'warn', LOST: 'bad' };

function jobRun(app, run) {
	const took = run.duration && isoMillis(run.duration);
	return [badge(capitalized(run.outcome), JOB_TONES[run.outcome]), run.manual && badge('Manual'), run.attempt > 1 && badge(`Attempt ${run.attempt}`), time(run.started),
		h('small', {}, 'on ', instance(app, run.instance), isPresent(took) && `, took ${took < 1000 ? `${Math.round(took)} ms` : duration(took)}`),
		run.failure && h('small', { class: 'failure' }, text(run.failure), isPresent(run.message) && [': ', h('bdi', {}, visible(run.message))])];
}

function jobRuns(app, { lastRun, lastFailure, history: runs }) {
	const item = (run) => h('div', { class: 'job-run', 'data-key': run.token }, jobRun(app, run), h('small', {}, 'started ', new Date(run.started).toLocaleString()));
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

/** Replaces the generated name of a job election with its meaning. The full name remains available as a tooltip. */
const lockName = (name) => (name.startsWith(JOB_ELECTIONS) ? h('bdi', { title: name }, 'Scheduled jobs') : text(name));

function waiters(app, { waiters: all }) {
	const first = all.slice(0, PAGE_SIZE).map((waiter) => h('small', {}, instance(app, waiter)));
	return all.length > 2 ? h('details', {}, h('summary', {}, `${number(all.length)} waiters`), first, all.length > PAGE_SIZE && h('small', {}, '…'))
		: all.length ? all.map((waiter) => h('div', {}, instance(app, waiter))) : 'None';
}

const changeLabel = ({ kind, details }) => (details.cause?.endsWith('EXPIRED') ? 'Expired' : capitalized(kind));

function changed(app, { kind, about, details }) {
	if (kind === 'EVENT') {
		return text(details.type ?? about);
	}
	const lock = about.startsWith(TICKETS) && about.slice(TICKETS.length).replace(/\/![^/]*$/, '');
	const label = lock ? h('span', { title: about }, 'Lock: ', lockName(lock)) : text(about);
	return kind === 'PUT' && app.settings.showEntries !== 'NONE' ? h('a', { href: app.link({ view: 'entries', key: about }) }, label) : label;
}

/** Defines the lists. The overview shows the first few rows of some lists, and each list has a view that shows all rows. */
const LISTS = {
	members: {
		title: 'Members', empty: 'No members are registered.', key: ({ id }) => id,
		remark: (app, { suspect }) => suspect > 0 && h('a', { class: 'badge warn', href: app.link({ view: 'members', search: 'suspect' }) }, `${number(suspect)} suspect`),
		columns: (app) => [
			{ title: 'Member', kind: 'wide', cell: ({ id, state, kind, host, port, httpAddress, startedAt, heartbeat, incarnation, attributes }) => h('details', {},
				h('summary', {}, text(httpAddress ?? id), attributes.service && badge(visible(attributes.service).slice(0, 30)), kind === 'SERVER' ? null : badge(capitalized(kind)), state !== 'UP' && badge(capitalized(state), 'warn'),
					// A member remains UP until its heartbeats are overdue. Without this badge, the row would contradict the
					// "Servers" table above.
					app.route.view === 'overview' && app.unreachable.includes(id) && badge('Unreachable', 'bad')),
				[['ID', text(id)], ['Host', text(port ? `${host}:${port}` : host)], ['Started', time(startedAt)], ['Heartbeat', heartbeat ? time(heartbeat) : 'none yet'], ['Incarnation', incarnation],
					...Object.entries(attributes).sort().map(([name, value]) => [text(name), text(value)])].map(([name, value]) => h('small', {}, name, ': ', value))) },
			{ title: 'Uptime', cell: ({ startedAt }) => time(startedAt, duration(Math.max(0, age(startedAt)))) },
			gauge('CPU cores', 'CPU_USED', 'CPU_CAPACITY', (used, all) => `${used.toFixed(1)} / ${all}`),
			gauge('Memory', 'MEMORY_USED', 'MEMORY_CAPACITY', bytes),
			gauge('Heap', 'HEAP_USED_BYTES', 'HEAP_MAX_BYTES', bytes),
			app.writable && { title: 'Actions', kind: 'actions', cell: ({ id }) => button('Expel', () => expel(app, id), { 'aria-label': `Expel ${visible(id)}` }) },
		],
	},
	jobs: {
		title: 'Jobs', empty: 'No jobs yet. To create a job, annotate a method with @Scheduled(scheduler = "clusterScheduler"), or register one with the ClusterScheduler bean.', key: ({ name }) => name,
		footnote: (app, { jobs }) => app.settings.showEntries !== 'VALUES' && jobs.some(({ lastFailure }) => lastFailure)
			&& note('Exception messages are hidden because they can contain private data. Set ', showEntriesHint('values'), ' to show them.'),
		columns: (app) => [
			{ title: 'Job', kind: 'widest', cell: ({ name, schedule, paused, disabled, removed, longRunning }) => [text(name), paused && badge('Paused', 'warn'),
				disabled && !removed && badge('Disabled'), removed && badge('Not on any instance'), longRunning && badge('Long-running', 'warn'), h('small', {}, text(schedule))] },
			{ title: 'Last run', kind: 'medium', cell: (job) => jobRuns(app, job) },
			{ title: 'Next run', cell: nextJobRun },
			{ title: 'Missed runs', kind: 'narrow', cell: ({ missed }) => (missed ? badge(number(missed), 'warn') : 0) },
			app.writable && { title: 'Actions', kind: 'actions', cell: ({ name, paused, disabled }) => h('div', { class: 'row' },
				!disabled && jobButton(app, name, 'run'), jobButton(app, name, paused ? 'resume' : 'pause')) },
		],
	},
	locks: {
		title: 'Locks', empty: 'No locks are held, and no leader elections are active.', key: ({ name }) => name,
		footnote: (app, { hidden }) => hidden > 0 && note('Lock names are hidden, and a search does not find them. Set ', showEntriesHint('keys'), ' to show them.'),
		columns: (app) => [
			{ title: 'Lock', kind: 'wide', cell: ({ name, purpose }) => [lockName(name), purpose && badge(visible(purpose).slice(0, 20))] },
			{ title: 'Holder', cell: ({ holder, since }) => [instance(app, holder), h('small', {}, 'requested ', time(since))] },
			{ title: 'Waiters', cell: (lock) => waiters(app, lock) },
			app.route.view === 'locks' && { title: 'Fencing token', cell: ({ token }) => token },
		],
	},
	changes: {
		title: 'Changes', empty: 'No changes yet.', key: ({ revision }) => revision,
		load: async (app, { limit, search }) => {
			const { changes } = await app.read('changes', { limit: search ? 1000 : limit });
			const found = ({ kind, about, details }) => [kind, about, ...Object.values(details)].join(' ').toLowerCase().includes(search.toLowerCase());
			return { changes: changes.filter((change) => !search || found(change)).reverse().slice(0, limit) };
		},
		searchLabel: 'Search the last 1,000 changes',
		footnote: (app) => app.settings.showEntries === 'NONE' && note('Keys are hidden, and a search does not find them. Set ', showEntriesHint('keys'), ' to show them.'),
		columns: (app) => [
			{ title: 'Change', kind: 'wide', cell: (change) => h('div', { class: 'change' }, badge(changeLabel(change), CHANGE_TONES[change.kind]), changed(app, change)) },
			{ title: 'Details', kind: 'wide', cell: ({ details }) => h('small', {},
				text(Object.entries(details).filter(([name]) => name !== 'type').sort().map((detail) => detail.join(' ')).join(', '))) },
			{ title: 'Time', cell: (change) => time(change.time) },
			{ title: 'Revision', cell: ({ revision }) => revision },
		],
	},
};

function listSection(app, name, preview) {
	const list = LISTS[name];
	const pages = new Pages();
	const remarks = h('span', { class: 'row' });
	const body = h('div', { class: 'card' });
	const load = async () => {
		const wanted = preview ? { limit: PREVIEW_SIZE } : { limit: PAGE_SIZE, after: pages.after, search: app.route.search };
		return { ...await (list.load?.(app, wanted) ?? app.read(name, wanted)), wanted };
	};
	const poller = panel(app, body, load, (answer) => {
		const rows = answer[name];
		show(remarks, answer.total > 0 && badge(number(answer.total)), list.remark?.(app, answer),
			preview && answer.next && h('a', { href: app.link({ view: name }), 'data-key': 'all' }, `More ${name}`));
		return [rows.length ? table(list.columns(app), rows, list.key) : note(answer.wanted.search || answer.wanted.after ? 'No results found.' : list.empty),
			list.footnote?.(app, answer), !preview && pages.controls(answer.next, () => poller.refresh())];
	});
	return h('section', { 'aria-label': list.title }, h('div', { class: 'row' }, h('h2', {}, list.title), remarks,
		!preview && searchBox(app, list.searchLabel ?? `Search ${name}`, () => {
			pages.reset();
			poller.refresh();
		})), body);
}

/** Creates a section that is hidden while it has no rows. If a request fails, the last rows stay visible. */
function optionalSection(app, title, load, render) {
	const section = h('section', { 'aria-label': title, hidden: true });
	new Poller(app, section, load, (rows) => {
		if (rows) {
			section.hidden = rows.length === 0;
			show(section, rows.length > 0 && [h('h2', {}, title), h('div', { class: 'card' }, render(rows))]);
		}
	});
	return section;
}

const QUOTA_TITLES = { sessions: 'Sessions of authenticated users', 'anonymous-sessions': 'Anonymous sessions', 'rate-limits': 'Rate limits' };
const QUOTA_PROPERTIES = { sessions: 'sessions.max-size', 'anonymous-sessions': 'sessions.anonymous-max-size', 'rate-limits': 'rate-limits.max-size' };

/** The threshold of the alert SubmarineClusterQuotaNearlyFull. */
const QUOTA_WARNING = 0.8;

const readQuotas = async (app) => (hasData(app.status) ? (await app.read('quotas')).quotas : []);

/** Returns the banner's lines about the quotas that are nearly full. */
function quotaReport(quotas) {
	return quotas.filter((quota) => quota.bytes > QUOTA_WARNING * quota.maxBytes).map((quota) => [h('b', {}, `${QUOTA_TITLES[quota.name] ?? quota.name}: `),
		`The quota is ${Math.round(100 * quota.bytes / quota.maxBytes)}% full. A full quota evicts entries.`,
		QUOTA_PROPERTIES[quota.name] && [' Check for a flood of requests, or increase ', h('code', {}, `submarine.cluster.${QUOTA_PROPERTIES[quota.name]}`), '.']]);
}

/** Returns the banner's line about the key-value store, if the store is nearly full. */
function storeReport(status) {
	const used = hasData(status) ? status.server.storeBytes / status.server.maxStoreBytes : 0;
	return used > QUOTA_WARNING ? [[h('b', {}, 'Key-value store: '), `The store is ${Math.round(100 * used)}% full. A full store rejects new data. Delete entries, or increase `,
		h('code', {}, 'submarine.cluster.metadata.max-store-size'), '.']] : [];
}

function quotasSection(app) {
	const load = async () => (await readQuotas(app))
		.filter(({ entries, evictions, rejections }) => entries + evictions + rejections > 0);
	return optionalSection(app, 'Quotas', load, (quotas) => table([
		{ title: 'Quota', kind: 'wide', cell: ({ name }) => QUOTA_TITLES[name] ?? name },
		gauge('Memory', 'bytes', 'maxBytes', bytes, QUOTA_WARNING),
		{ title: 'Entries', cell: ({ entries }) => number(entries) },
		{ title: 'Evictions', cell: ({ evictions }) => number(evictions) },
		{ title: 'Rejections', cell: ({ rejections }) => (rejections ? badge(number(rejections), 'warn') : 0) },
	], quotas.map((quota) => ({ ...quota, usage: quota })), ({ name }) => name));
}

const readIncidents = async (app) => (hasData(app.status) ? (await app.read('incidents')).incidents : []);

/** Returns the banner's line about recent failures. */
function incidentReport(app, incidents) {
	return incidents.length > 0 && [h('b', {}, 'Last hour: '), h('a', { href: app.link({ view: 'overview' }) }, count(incidents.length, 'lost instance')), ', most recently ', time(incidents[0].time), '.'];
}

function incidentsSection(app) {
	return optionalSection(app, 'Crashes of the last hour', () => readIncidents(app), (incidents) => table([
		{ title: 'Event', cell: () => badge('Instance lost', 'bad') },
		{ title: 'Time', cell: (incident) => [time(incident.time), h('small', {}, new Date(incident.time).toLocaleTimeString())] },
		{ title: 'Instance', cell: ({ member, httpAddress, hostName }) => [text(httpAddress ?? member), hostName ? h('small', {}, text(hostName)) : null] },
		{ title: 'Details', kind: 'widest', cell: () => 'The instance crashed, or lost contact with the cluster.' },
	], incidents, (incident) => `${incident.time} ${incident.member}`));
}

const readLocalState = async (app) => (await app.read('local-state')).findings;

const localStateReport = (app, findings) => findings.length > 0 && [h('b', {}, 'Local state: '),
	h('a', { href: app.link({ view: 'overview' }) }, count(findings.length, 'item')), ` ${findings.length === 1 ? 'is' : 'are'} not shared between the instances.`];

/** Findings of the same kind share a row, so that their remedy appears only once. */
function localStateSection(app) {
	return optionalSection(app, 'Local state', () => readLocalState(app), (findings) => [table([
		{ title: 'ID', cell: (group) => group.map(({ id }) => h('div', {}, text(id))) },
		{ title: 'Problem', kind: 'wide', cell: ([first]) => text(first.problem) },
		{ title: 'Remedy', kind: 'wide', cell: ([first]) => text(first.remedy) },
	], [...Map.groupBy(findings, (finding) => finding.problem + finding.remedy).values()], ([first]) => first.id), note('This state is not shared between instances. The list may be incomplete. If an item is intended, add its ID to ',
		h('code', {}, 'submarine.cluster.local-state.ignore'), '.')]);
}

function serversSection(app) {
	const actions = h('span', { class: 'row rest' });
	const body = h('div', { class: 'card' });
	const role = ({ leader, voter }) => (leader ? badge(app.status.database ? 'Housekeeper' : 'Raft leader', 'accent') : voter === false ? 'Not joined' : 'Server');
	panel(app, body, () => app.read('servers'), ({ servers }) => {
		const { status } = app;
		app.unreachable = servers.filter(({ reachable }) => reachable === false).map(({ address }) => address);
		const leads = servers.some(({ self, leader }) => self && leader);
		const lost = servers.filter(({ self, voter, reachable }) => !self && !(voter && reachable));
		show(actions, app.writable && status && [
			status.quorum?.reachable < status.quorum?.needed && button('Recover', () => recover(app, lost)),
			status.server && button('Snapshot', () => snapshot(app)),
			status.drained ? button('Undrain', () => undrain(app), { 'data-key': 'drain' }) : button('Drain', () => drain(app), { 'data-key': 'drain' })]);
		return table([
			{ title: 'Instance', kind: 'wide', cell: ({ address, self }) => [instance(app, address), self && badge('This instance')] },
			{ title: 'Role', cell: role },
			!status.database && { title: 'State', cell: ({ reachable }) => (reachable ? badge('Reachable', 'good') : reachable === false ? badge('Unreachable', 'bad') : 'Unknown') },
			{ title: 'Host name', cell: ({ address }) => text(app.locations.get(address)?.hostName || '–') },
			{ title: status.database ? 'ID' : 'Cluster address', cell: ({ address }) => text(address) },
			app.writable && !status.database && { title: 'Actions', kind: 'actions', cell: ({ address, self, voter, reachable }) => leads && !self && voter && reachable
				&& button('Make leader', () => transferLeadership(app, address), { 'aria-label': `Make leader: ${visible(address)}` }) },
		], servers, ({ address }) => address);
	});
	return h('section', { 'aria-label': 'Servers' }, h('div', { class: 'row' }, h('h2', {}, 'Servers'), actions), body);
}

function raftSection(app) {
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

function databaseSection(app) {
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

// Entries

const showEntriesHint = (setting) => h('code', {}, `management.endpoint.cluster.show-entries=${setting}`);

/** Returns the key prefixes that end with a slash, shortest first. The tree shows these prefixes as folders. */
const foldersOf = (key) => [...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index + 1));

/**
 * Returns the format and content with which a value is displayed and edited. Text that contains carriage returns is shown as Base64,
 * because a <textarea> would change its line endings.
 */
function representation({ value, valueBase64 }) {
	if (!isPresent(value)) {
		return isPresent(valueBase64) ? { format: 'Base64', content: valueBase64 } : null;
	}
	return isJson(value) ? { format: 'JSON', content: layOutJson(value, true) }
		: value.includes('\r') ? { format: 'Base64', content: base64(value) } : { format: 'Text', content: value };
}

function entriesSection(app) {
	const head = h('div', { class: 'row' }, h('h2', {}, 'Entries'));
	if (app.settings.showEntries === 'NONE') {
		return h('section', { 'aria-label': 'Entries' }, head, h('div', { class: 'card' },
			note('Entries are hidden. Set ', showEntriesHint('keys'), ' to show their keys, or ', showEntriesHint('values'), ' to show their keys and values.')));
	}
	const tree = h('div', { class: 'card tree', onkeydown: moveInTree });
	const detail = h('div', { class: 'card entry', role: 'region', 'aria-label': 'Entry', tabindex: -1 });
	const open = new Map([['', new Pages()]]);
	const found = new Pages();
	const reveal = () => foldersOf(app.route.key ?? '').filter((folder) => !open.has(folder)).forEach((folder) => open.set(folder, new Pages()));
	reveal();

	const loadFolder = async (prefix) => {
		const page = await app.read('tree', { prefix, after: open.get(prefix)?.after, limit: PAGE_SIZE });
		// The endpoint omits the library's internal entries unless their prefix is requested, so add their folder to the last page
		// of the root.
		const folders = prefix || page.next ? page.folders : [...page.folders, RESERVED];
		return { ...page, prefix, folders: await Promise.all(folders.map((folder) => (open.has(folder) ? loadFolder(folder) : { prefix: folder }))) };
	};
	const leaf = (entry, prefix) => h('li', { 'data-key': entry.key },
		h('a', { class: 'node', href: app.link({ ...app.route, key: entry.key }), 'aria-current': entry.key === app.route.key && 'true' },
			text(entry.key.slice(prefix.length)), h('small', {}, entry.expiresAt && ['expires ', time(entry.expiresAt), ', '], bytes(entry.bytes))));
	const toggle = (prefix) => {
		if (!open.delete(prefix)) {
			open.set(prefix, new Pages());
		}
		treePoller.refresh();
	};
	const branch = ({ prefix, folders, entries, next }) => [h('ul', {},
		folders.map((folder) => h('li', { 'data-key': folder.prefix },
			h('button', { type: 'button', class: 'node', 'aria-expanded': String(Boolean(folder.entries)), onclick: () => toggle(folder.prefix) },
				text(folder.prefix.slice(prefix.length)), folder.prefix === RESERVED && h('small', {}, 'internal')),
			folder.entries && branch(folder))),
		entries.map((entry) => leaf(entry, prefix))), open.get(prefix)?.controls(next, () => treePoller.refresh())];
	const matches = ({ entries, next }) => [entries.length ? h('ul', {}, entries.map((entry) => leaf(entry, ''))) : note('No key contains this text.'),
		found.controls(next, () => treePoller.refresh())];
	const loadTree = () => {
		const { search } = app.route;
		return search ? app.read('entries', { search, prefix: search.startsWith(RESERVED) && RESERVED, after: found.after, limit: PAGE_SIZE }) : loadFolder('');
	};
	const treePoller = panel(app, tree, loadTree, (page) => (page.folders ? branch(page) : matches(page)));

	const loadEntry = async () => {
		const { key } = app.route;
		const [first] = key ? (await app.read('entries', { prefix: key, limit: 1 })).entries : [];
		return { key, entry: first?.key === key ? first : undefined };
	};
	const entryPoller = panel(app, detail, loadEntry, ({ key, entry }) => (entry ? entryDetail(app, entry)
		: note(key ? ['No entry exists with the key ', text(key), '.'] : 'Select an entry.')));
	// Scroll the selected entry into view, because it is displayed below the tree on narrow screens.
	app.onKeyChange = () => {
		reveal();
		Promise.all([treePoller.refresh(), entryPoller.refresh()]).then(() => detail.scrollIntoView({ block: 'nearest' }));
	};
	if (app.route.key) {
		queueMicrotask(app.onKeyChange);
	}
	head.append(searchBox(app, 'Search keys', () => {
		found.reset();
		treePoller.refresh();
	}), app.writable ? button('New entry', () => put(app, { modRevision: 0 })) : '');
	return h('section', { 'aria-label': 'Entries' }, head, h('div', { class: 'browser' }, tree, detail));
}

function entryDetail(app, entry) {
	const value = representation(entry);
	const reserved = entry.key.startsWith(RESERVED);
	return [h('h2', {}, text(entry.key)),
		facts({ Version: number(entry.version), 'Modified at revision': entry.modRevision, Size: bytes(entry.bytes), Format: value?.format, Lease: entry.leaseId,
			Expires: entry.expiresAt ? time(entry.expiresAt) : entry.leaseId ? 'With its lease' : 'Never' }),
		value ? h('pre', { tabindex: 0 }, visible(value.content)) : note('Values are hidden. Set ', showEntriesHint('values'), ' to show them.'),
		app.writable && (reserved ? note('This entry is managed by the library and cannot be edited or deleted.')
			: h('div', { class: 'row' }, button(value ? 'Edit' : 'Replace', () => put(app, entry)), button('Delete', () => remove(app, entry))))];
}

function moveInTree(event) {
	const nodes = [...event.currentTarget.querySelectorAll('.node')];
	const { target } = event;
	const index = nodes.indexOf(target);
	const expanded = target.getAttribute('aria-expanded');
	const move = index >= 0 && !event.altKey && {
		ArrowDown: () => nodes[index + 1]?.focus(),
		ArrowUp: () => nodes[index - 1]?.focus(),
		ArrowRight: () => expanded === 'false' && target.click(),
		ArrowLeft: () => (expanded === 'true' ? target.click() : target.closest('ul').closest('.tree li')?.firstChild.focus()),
		Home: () => nodes[0].focus(),
		End: () => nodes.at(-1).focus(),
	}[event.key];
	if (move) {
		event.preventDefault();
		move();
	}
}

// Operations

/**
 * Shows a confirmation dialog and runs the operation if the user confirms. If the operation fails, the dialog stays open and keeps
 * the user's input.
 */
function confirmOperation(app, { operation, title, content, action, dangerous, parameters = () => ({}), done }) {
	const failure = h('div', { role: 'alert' });
	const cancel = button('Cancel', () => dialog.close());
	const submit = h('button', { class: dangerous ? 'bad' : 'accent' }, action);
	let running = false;
	const run = async (event) => {
		event.preventDefault();
		if (running) {
			return;
		}
		running = true;
		show(failure);
		[submit.ariaDisabled, cancel.disabled] = ['true', true];
		try {
			const { outcome } = await post(`/${encodeURIComponent(cluster)}/${operation}`, parameters());
			dialog.close();
			app.report(sentence(outcome));
			done?.();
		}
		catch (error) {
			show(failure, h('p', { class: 'problem' }, h('b', {}, error.outcomeUnknown ? 'The operation may or may not have been applied. ' : 'The operation failed. '), sentence(error.message)));
			// The user may have closed the dialog while the request was in flight. Reopen it to show the error.
			if (!dialog.open) {
				app.append(dialog);
				dialog.showModal();
			}
		}
		running = false;
		[submit.ariaDisabled, cancel.disabled] = [null, false];
		app.refresh();
	};
	const { cluster } = app;
	const dialog = h('dialog', { 'aria-labelledby': 'cluster-console-question', onclose: () => dialog.remove() }, h('form', { onsubmit: run },
		h('h2', { id: 'cluster-console-question' }, title), content, failure, h('menu', { class: 'row' }, cancel, submit)));
	app.append(dialog);
	dialog.showModal();
}

/**
 * Confirms an operation that targets the current instance. The request includes the "self" parameter, so that the endpoint rejects
 * the request if a load balancer routes it to a different instance.
 */
function confirmOnThisProcess(app, operation, action, title, explanation, parameters = {}) {
	const { self } = app.status;
	confirmOperation(app, { operation, action, title: title(instance(app, self)), content: h('p', {}, explanation), parameters: () => ({ self, ...parameters }) });
}

const snapshot = (app) => confirmOnThisProcess(app, 'snapshot', 'Write snapshot', (self) => ['Write a snapshot on ', self, '?'],
	`The server writes a snapshot of its state to ${app.status.database ? 'the database' : 'disk and truncates its Raft log'}. Reads and writes continue in the meantime.`);

const drain = (app) => confirmOnThisProcess(app, 'drain', 'Drain', (self) => ['Drain ', self, '?'],
	['The instance deregisters from the member directory and withdraws from its leader elections.',
		!app.status.database && ' If it is the Raft leader, it transfers leadership to another server. A drained server continues to vote and to store data.']);

const undrain = (app) => confirmOnThisProcess(app, 'undrain', 'Undrain', (self) => ['Put ', self, ' back into service?'],
	'The instance registers as a member again and rejoins its leader elections.');

const transferLeadership = (app, server) => confirmOnThisProcess(app, 'transfer-leadership', 'Make leader', () => ['Make ', instance(app, server), ' the Raft leader?'],
	'Writes are delayed briefly while leadership is transferred.', { server });

const expel = (app, member) => confirmOperation(app, {
	operation: 'expel', action: 'Expel', dangerous: true, title: ['Expel ', instance(app, member), '?'], parameters: () => ({ member }),
	content: h('p', {}, 'The member is removed from the member directory. If the instance is still running, it registers again automatically.'),
});

const JOB_OPERATIONS = {
	run: ['Run now', 'The job runs once, even if it is paused. If a run is in progress, the new run starts when that run has finished.'],
	pause: ['Pause', 'No instance starts a scheduled run until you resume the job, even after a deployment. A run that is in progress continues.'],
	resume: ['Resume', 'Cron runs that were due during the pause are not caught up. A job with a fixed rate or delay runs immediately if its interval has elapsed.'],
};

/** The buttons for pausing and resuming share a key, so that the keyboard focus survives the change. */
function jobButton(app, job, verb) {
	const [action, explanation] = JOB_OPERATIONS[verb];
	return button(action, () => confirmOperation(app, {
		operation: `${verb}-job`, action, title: [`${capitalized(verb)} `, text(job), '?'], parameters: () => ({ job }), content: h('p', {}, explanation),
	}), { 'aria-label': `${action}: ${visible(job)}`, 'data-key': verb === 'run' ? 'run' : 'pause' });
}

function recover(app, lostServers) {
	const { self } = app.status;
	const lost = h('input', { value: lostServers.map(({ address }) => address).join(','), spellcheck: 'false' });
	confirmOperation(app, {
		operation: 'recover', action: 'Recover', dangerous: true, title: ['Recover the cluster using only the data on ', instance(app, self), '?'],
		parameters: () => ({ self, lost: lost.value }),
		content: [h('p', {}, 'Use recovery only if the disks of the other servers are permanently lost. If those servers still have their data, restart them instead. No recovery is needed in that case.'),
			h('p', {}, h('b', {}, 'Acknowledged writes that were not replicated to this server will be lost. '), 'If the other servers are still running but unreachable, recovery results in two independent clusters (split brain).'),
			field('Addresses of the lost servers (comma-separated)', lost),
			field('Type “recover” to confirm', h('input', { pattern: 'recover', required: true, autofocus: true, autocomplete: 'off', autocapitalize: 'off' }))],
	});
}

/**
 * Opens the dialog that creates or edits an entry. The write is conditional on the revision that the entry had when the dialog was
 * opened, even if the page behind the dialog has been refreshed since.
 */
function put(app, entry) {
	const isNew = !entry.key;
	const present = representation(entry);
	const key = h('input', { value: entry.key ?? foldersOf(app.route.key ?? '').at(-1), required: true, spellcheck: 'false', autocapitalize: 'off' });
	const value = h('textarea', { rows: 12, spellcheck: 'false', autocapitalize: 'off' }, present?.content);
	const format = h('select', {}, ['JSON', 'Text', 'Base64'].map((name) => h('option', { selected: name === present?.format }, name)));
	const encoded = () => (format.value === 'JSON' ? { value: isJson(value.value) ? layOutJson(value.value, false) : value.value }
		: { valueBase64: format.value === 'Text' ? base64(value.value) : value.value.replace(/\s/g, '') });
	confirmOperation(app, {
		operation: 'put', action: 'Save', title: isNew ? 'Create an entry?' : ['Update ', text(entry.key), '?'],
		parameters: () => ({ key: entry.key ?? key.value, modRevision: String(entry.modRevision), ...encoded() }),
		done: () => isNew && location.assign(app.link({ view: 'entries', key: key.value })),
		content: [isNew && field('Key', key), field('Value', value), field('Format', format),
			h('small', {}, isNew ? 'The entry is created only if the key does not exist yet.' : `The value is saved only if the entry is still at version ${entry.version}. The entry keeps its expiry time and lease.`,
				' All instances see the new value immediately, so it must match the type that your application expects.')],
	});
}

const remove = (app, { key, version, modRevision }) => confirmOperation(app, {
	operation: 'delete', action: 'Delete', dangerous: true, title: ['Delete ', text(key), '?'],
	parameters: () => ({ key, modRevision: String(modRevision) }),
	content: h('p', {}, `The entry is deleted only if it is still at version ${version}. This cannot be undone.`),
});

// The <cluster-console> element

const VIEWS = {
	overview: (app) => [localStateSection(app), serversSection(app), incidentsSection(app), listSection(app, 'jobs', true), quotasSection(app),
		listSection(app, 'members', true), listSection(app, 'locks', true)],
	...Object.fromEntries(Object.keys(LISTS).map((name) => [name, (app) => [listSection(app, name, false)]])),
	entries: (app) => [entriesSection(app)],
	raft: (app) => [raftSection(app)],
	database: (app) => [databaseSection(app)],
};

const hasView = ({ database }, view) => view !== (database ? 'raft' : 'database');

/** Returns whether a page from another origin embeds the console. Write operations are hidden in that case to prevent clickjacking. */
const isInForeignFrame = (frame = window) => frame !== top && (!frame.frameElement || isInForeignFrame(frame.parent));

/**
 * Stores a URL fragment in this tab's session storage and returns the previously stored fragment. This restores the current view
 * after a login, because the login redirect drops the fragment.
 */
function swapKeptFragment(fragment) {
	try {
		const kept = sessionStorage.getItem(ENDPOINT);
		sessionStorage.setItem(ENDPOINT, fragment);
		return kept;
	}
	catch {
		// The browser does not allow this page to use session storage.
		return null;
	}
}

class ClusterConsole extends HTMLElement {

	pollers = new Set();

	/** The addresses of the servers that the overview shows as unreachable. */
	unreachable = [];

	/** The HTTP addresses and host names of the servers, by cluster address. */
	locations = new Map();

	/** The current view, cluster, search text and key, as stored in the URL fragment. */
	route = {};

	settings;
	status;

	/** The error from the last status request, or undefined if that request succeeded. */
	failure;

	onKeyChange;

	#paused = false;
	#answeredAt;
	#jobs;
	#jobsPoller;
	#quotas = [];
	#quotasPoller;
	#localState = [];
	#localStatePoller;
	#incidents = [];
	#incidentsPoller;
	#selfChanges = 0;
	#head = h('header', { class: 'row' });
	#verdict = h('div', { class: 'verdict', role: 'status' });
	#figures = h('div', {});
	#summary = h('div', { class: 'card summary plain' }, this.#verdict, this.#figures);
	#tabs = h('nav', { 'aria-label': 'Cluster views' });
	#view = h('div', { class: 'view' });
	#result = h('div', { class: 'result', role: 'status' });

	connectedCallback() {
		this.replaceChildren(this.#head, this.#summary, this.#tabs, this.#view, this.#result);
		const kept = swapKeptFragment('');
		if (kept && !location.hash) {
			history.replaceState(null, '', kept);
		}
		this.#readRoute();
		show(this.#verdict, h('strong', {}, 'Connecting…'));
		new Poller(this, this.#summary, () => this.#loadStatus(), (loaded, error) => this.#onStatus(loaded, error));
		addEventListener('hashchange', () => this.#navigate());
		document.addEventListener('visibilitychange', () => this.isLive && this.refresh());
	}

	get isLive() {
		return !this.#paused && !document.hidden;
	}

	get cluster() {
		return this.route.cluster ?? this.settings?.clusters[0];
	}

	get writable() {
		return this.settings.writable && !isInForeignFrame();
	}

	read(part, parameters, options) {
		return request(`/${encodeURIComponent(this.cluster)}/${part}`, parameters, options);
	}

	link(route) {
		return `#${new URLSearchParams(Object.entries({ cluster: this.route.cluster, ...route }).filter(([, value]) => value))}`;
	}

	/** Updates the route in the URL without adding an entry to the browser history. */
	remember(changes) {
		history.replaceState(null, '', this.link(Object.assign(this.route, changes)));
	}

	refresh() {
		this.pollers.forEach((poller) => poller.refresh());
	}

	report(message) {
		show(this.#result, h('div', { class: 'card row' }, h('p', {}, message), button('Close', () => show(this.#result))));
	}

	/**
	 * Loads the cluster status. After a failure, the settings are reloaded too, because the instance may have restarted with
	 * different settings.
	 */
	async #loadStatus() {
		const options = { timeout: STATUS_TIMEOUT_MILLIS };
		const settings = !this.settings || this.failure ? await request('', { console: 'settings' }, options) : this.settings;
		const cluster = settings.clusters.includes(this.route.cluster) ? this.route.cluster : settings.clusters[0];
		const [status, { servers }] = await Promise.all(['status', 'servers'].map((part) => request(`/${encodeURIComponent(cluster)}/${part}`, {}, options)));
		// A server that has crashed keeps its last known location, because that is when the operator needs it.
		const locations = new Map(servers.map((server) => [server.address, isPresent(server.hostName) ? server : this.locations.get(server.address)]));
		return { settings, status, locations };
	}

	#onStatus(loaded, error) {
		const wasAway = this.failure && loaded;
		if (wasAway || error?.kind === 'login') {
			swapKeptFragment(error ? location.hash : '');
		}
		this.failure = error;
		if (loaded) {
			const isOther = JSON.stringify(loaded.settings) !== JSON.stringify(this.settings) || loaded.status.cluster !== this.cluster
				|| !hasView(loaded.status, this.route.view);
			this.#selfChanges += this.status?.cluster === loaded.status.cluster && this.status.self !== loaded.status.self && !wasAway ? 1 : 0;
			Object.assign(this, loaded);
			this.#answeredAt = new Date();
			if (this.cluster !== this.status.cluster) {
				this.remember({ cluster: undefined });
			}
			if (isOther) {
				this.#openView();
			}
			// The other parts of the banner are polled separately, so that a slow response does not delay the status.
			this.#jobsPoller ??= new Poller(this, this.#summary, () => this.read('jobs', { limit: 1 }), (page) => {
				this.#jobs = page?.summary;
				this.#draw();
			});
			this.#localStatePoller ??= new Poller(this, this.#summary, () => readLocalState(this), (findings) => {
				this.#localState = findings ?? this.#localState;
				this.#draw();
			});
			this.#incidentsPoller ??= new Poller(this, this.#summary, () => readIncidents(this), (incidents) => {
				this.#incidents = incidents ?? [];
				this.#draw();
			});
			this.#quotasPoller ??= new Poller(this, this.#summary, () => readQuotas(this), (quotas) => {
				this.#quotas = quotas ?? [];
				this.#draw();
			});
		}
		this.#draw();
	}

	#readRoute() {
		const fragment = new URLSearchParams(location.hash.slice(1));
		this.route = Object.fromEntries(['cluster', 'view', 'search', 'key'].map((name) => [name, fragment.get(name) || undefined]));
		this.route.view = Object.hasOwn(VIEWS, this.route.view) ? this.route.view : 'overview';
	}

	#navigate() {
		const before = this.route;
		this.#readRoute();
		show(this.#result);
		if (!this.settings) {
			return;
		}
		if (this.onKeyChange && ['cluster', 'view', 'search'].every((name) => (before[name] || '') === (this.route[name] || ''))) {
			this.onKeyChange();
			return;
		}
		if (before.cluster !== this.route.cluster) {
			this.refresh();
		}
		this.#openView();
		this.#draw();
	}

	#openView() {
		this.onKeyChange = null;
		this.route.view = hasView(this.status, this.route.view) ? this.route.view : 'overview';
		this.#view.replaceChildren(...VIEWS[this.route.view](this));
	}

	#togglePause() {
		this.#paused = !this.#paused;
		this.#draw();
		if (this.isLive) {
			this.refresh();
		}
	}

	#draw() {
		const { status, settings, failure } = this;
		const asOf = this.#answeredAt && `The information below was last updated at ${this.#answeredAt.toLocaleTimeString()}.`;
		const { tone, title, lines } = !failure ? verdict(status, jobReport(this, this.#jobs), [...storeReport(status), ...quotaReport(this.#quotas)], localStateReport(this, this.#localState),
			incidentReport(this, this.#incidents))
			: failure.kind === 'login' ? { tone: 'warn', title: 'Signed out', lines: [['Your session has expired. ', button('Sign in', () => location.reload())], asOf] }
				: { tone: 'bad', title: failure.kind === 'forbidden' ? 'Access denied' : 'No response',
					lines: [sentence(failure.message), failure.kind === 'unanswered' && 'The cluster may still be working without this instance. To check, open the console on another instance.', asOf] };
		this.classList.toggle('disconnected', Boolean(failure));
		this.#summary.className = `card summary ${this.#paused ? 'plain' : tone}`;
		show(this.#verdict, h('strong', {}, title), [...lines, this.#paused && !failure && `Updates are paused. ${asOf}`,
			this.#selfChanges > 1 && 'Several instances respond at this URL, so the sections of this page may be inconsistent. Open the console directly on one instance instead of through a load balancer.']
			.filter(Boolean).map((line) => h('p', {}, line)));
		if (document.documentElement.classList.contains('cluster-console-page')) {
			document.title = `${title} – ${status?.application ?? this.cluster ?? 'Cluster'}`;
		}
		if (!status) {
			return;
		}
		show(this.#figures, figures(this));
		show(this.#head, h('h1', {}, text(status.application ?? status.cluster)), status.application && settings.clusters.length > 1 && badge(status.cluster),
			settings.clusters.filter((name) => name !== status.cluster).map((name) => h('a', { href: this.link({ cluster: name, view: this.route.view }) }, text(name))),
			h('small', { class: 'rest' }, 'as seen by ', instance(this, status.self)), status.drained && badge('Drained', 'warn'), !this.writable && badge('View only'),
			button('Pause updates', () => this.#togglePause(), { 'aria-pressed': String(this.#paused) }));
		show(this.#tabs, Object.keys(VIEWS).filter((view) => hasView(status, view)).map((view) => h('a', { href: this.link({ view }), 'aria-current': view === this.route.view && 'page' }, capitalized(view))));
	}

}

customElements.define('cluster-console', ClusterConsole);

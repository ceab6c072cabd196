const texts = (cause, { readOnly, outage, disconnected = '', forbidden }) => ({
	AVAILABLE: '',
	READ_ONLY: `${readOnly} because ${cause}. ${outage}`,
	UNAVAILABLE: `The cluster is unavailable because ${cause}. ${outage}`,
	STARTING: 'The cluster is starting.',
	STOPPED: 'This server is shutting down.',
	LOGGED_OUT: `The server no longer accepts your login. Reload the page to log in again. ${disconnected}`,
	FORBIDDEN: forbidden,
	CONNECTING: `No server is responding. This page keeps trying to reconnect. ${disconnected}`,
});

/**
 * Keeps the status indicator, the banner and the links to the pages up to date, and disables the controls that change
 * data while the cluster cannot accept writes. The wording says what each kind of problem means for this page.
 */
export function showStatus(connection, wording) {
	const pill = document.getElementById('status');
	const banner = document.getElementById('banner');
	const show = () => {
		const { status, self, pages, loading, database } = connection.cluster;
		const cause = database ? 'this server cannot use the database' : 'a majority of the servers cannot be reached';
		pill.dataset.status = status;
		pill.textContent = { AVAILABLE: pages[self] ?? connection.address, READ_ONLY: 'Read-only', UNAVAILABLE: 'Unavailable', STARTING: 'Starting', STOPPED: 'Stopped', CONNECTING: 'Connecting', LOGGED_OUT: 'Logged out', FORBIDDEN: 'No permission' }[status] ?? status;
		pill.title = connection.address ? `Connected to ${connection.address}` : 'Not connected';
		banner.textContent = loading ? '' : texts(cause, wording)[status] ?? status;
		banner.hidden = !banner.textContent;
		for (const link of document.querySelectorAll('.bar nav a')) {
			link.href = connection.pageUrl(link.pathname);
		}
		document.documentElement.classList.toggle('read-only', !connection.canWrite);
		disableWrites(connection);
	};
	connection.addEventListener('cluster', show);
	show();
}

/**
 * Enables or disables all controls marked with data-writes, depending on whether the cluster can accept writes.
 * Call this again after creating new controls.
 */
export function disableWrites(connection) {
	for (const control of document.querySelectorAll('[data-writes]')) {
		control.disabled = !connection.canWrite;
	}
}

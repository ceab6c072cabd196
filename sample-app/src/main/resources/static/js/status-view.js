const texts = (cause) => ({
	AVAILABLE: '',
	READ_ONLY: `The notebook is read-only because ${cause}. The notes shown here may be out of date. Your edits are kept on this page and will be saved when the cluster recovers.`,
	UNAVAILABLE: `The cluster is unavailable because ${cause}. Your edits are kept on this page and will be saved when the cluster recovers.`,
	STARTING: 'The cluster is starting.',
	STOPPED: 'This server is shutting down.',
	LOGGED_OUT: 'The server no longer accepts your login. Reload the page to log in again. Your edits are kept in this tab.',
	CONNECTING: 'No server is responding. This page keeps trying to reconnect, and your edits are kept in the meantime.',
});

/**
 * Keeps the status indicator, the banner and the links to the pages up to date, and disables the controls that change
 * data while the cluster cannot accept writes.
 */
export function showStatus(connection) {
	const pill = document.getElementById('status');
	const banner = document.getElementById('banner');
	const show = () => {
		const { status, self, pages, loading, database } = connection.cluster;
		const cause = database ? 'this server cannot use the database' : 'a majority of the servers cannot be reached';
		pill.dataset.status = status;
		pill.textContent = { AVAILABLE: pages[self] ?? connection.address, READ_ONLY: 'Read-only', UNAVAILABLE: 'Unavailable', STARTING: 'Starting', STOPPED: 'Stopped', CONNECTING: 'Connecting', LOGGED_OUT: 'Logged out' }[status] ?? status;
		pill.title = connection.address ? `Connected to ${connection.address}` : 'Not connected';
		banner.textContent = loading ? '' : texts(cause)[status] ?? status;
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

const texts = (cause) => ({
	AVAILABLE: '',
	READ_ONLY: `The notebook is read-only because ${cause}. The notes shown here may be out of date. Your edits are kept on this page and will be saved when the cluster recovers.`,
	UNAVAILABLE: `The cluster is unavailable because ${cause}. Your edits are kept on this page and will be saved when the cluster recovers.`,
	STARTING: 'The cluster is starting.',
	STOPPED: 'This server is shutting down.',
	CONNECTING: 'No server is responding. This page keeps trying to reconnect, and your edits are kept in the meantime.',
});

/**
 * Keeps the status indicator and the banner up to date, and disables the controls that change data while the
 * cluster cannot accept writes.
 */
export function showStatus(connection) {
	const pill = document.getElementById('status');
	const banner = document.getElementById('banner');
	const show = () => {
		const { status, self, loading, database } = connection.cluster;
		const cause = database ? 'this server cannot use the database' : 'a majority of the servers cannot be reached';
		pill.dataset.status = status;
		pill.textContent = { AVAILABLE: self, READ_ONLY: 'Read-only', UNAVAILABLE: 'Unavailable', STARTING: 'Starting', STOPPED: 'Stopped', CONNECTING: 'Connecting' }[status] ?? status;
		pill.title = connection.address ? `Connected to ${connection.address}` : 'Not connected';
		banner.textContent = loading ? '' : texts(cause)[status] ?? status;
		banner.hidden = !banner.textContent;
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

const TEXTS = {
	AVAILABLE: '',
	READ_ONLY: 'Read only: most servers of the cluster cannot be reached. You see what this server knows. What you type stays on this page and is saved when they are back.',
	UNAVAILABLE: 'The cluster cannot be used: most of its servers cannot be reached. What you type stays on this page and is saved when they are back.',
	STARTING: 'The cluster is starting.',
	STOPPED: 'This server is stopping.',
	CONNECTING: 'No server answers. Trying again; what you type stays on this page.',
};

/** Says how the cluster is, and lets nothing be pressed that needs what is not there. */
export function showStatus(connection) {
	const pill = document.getElementById('status');
	const banner = document.getElementById('banner');
	const show = () => {
		const { status, self, loading } = connection.cluster;
		pill.dataset.status = status;
		pill.textContent = { AVAILABLE: self, READ_ONLY: 'READ_ONLY', CONNECTING: 'Connecting' }[status] ?? status;
		pill.title = connection.address ? `Connected to ${connection.address}` : 'Not connected';
		banner.textContent = loading ? '' : TEXTS[status] ?? status;
		banner.hidden = !banner.textContent;
		document.documentElement.classList.toggle('read-only', !connection.canWrite);
		disableWrites(connection);
	};
	connection.addEventListener('cluster', show);
	show();
}

/** To be called after buttons were made, too. */
export function disableWrites(connection) {
	for (const control of document.querySelectorAll('[data-writes]')) {
		control.disabled = !connection.canWrite;
	}
}

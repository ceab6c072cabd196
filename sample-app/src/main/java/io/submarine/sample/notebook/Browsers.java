package io.submarine.sample.notebook;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import org.jspecify.annotations.Nullable;

import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketSession;

/**
 * Tracks the browsers that are connected to this server. During a graceful shutdown, this
 * bean closes their connections before the server leaves the cluster, so that the
 * browsers reconnect to other servers immediately.
 */
class Browsers implements SmartLifecycle {

	private static final int MAX = 1_000;

	private final Map<String, Browser> bySession = new ConcurrentHashMap<>();

	private volatile @Nullable ExecutorService executor;

	/**
	 * Registers a new connection. Returns {@code null} if the connection limit has been
	 * reached or this bean is not running.
	 */
	@Nullable Browser add(WebSocketSession session) {
		ExecutorService running = this.executor;
		if (running == null || this.bySession.size() >= MAX) {
			return null;
		}
		Browser browser = new Browser(session, running);
		this.bySession.put(session.getId(), browser);
		return browser;
	}

	@Nullable Browser find(WebSocketSession session) {
		return this.bySession.get(session.getId());
	}

	void remove(WebSocketSession session) {
		this.bySession.remove(session.getId());
	}

	boolean isEmpty() {
		return this.bySession.isEmpty();
	}

	void sendToAll(String message) {
		this.bySession.values().forEach((browser) -> browser.send(message));
	}

	void closeAll(CloseStatus status) {
		List.copyOf(this.bySession.values()).forEach((browser) -> browser.close(status));
	}

	@Override
	public void start() {
		CustomizableThreadFactory factory = new CustomizableThreadFactory("notebook-");
		factory.setDaemon(true);
		this.executor = Executors.newCachedThreadPool(factory);
	}

	@Override
	public void stop() {
		ExecutorService stopping = this.executor;
		this.executor = null;
		closeAll(CloseStatus.GOING_AWAY);
		if (stopping != null) {
			stopping.shutdown();
		}
	}

	@Override
	public boolean isRunning() {
		return this.executor != null;
	}

}

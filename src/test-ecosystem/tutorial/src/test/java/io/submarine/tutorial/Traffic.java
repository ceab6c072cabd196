package io.submarine.tutorial;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.submarine.tutorial.Platform.Pod;
import io.submarine.tutorial.RequestCounts.Outcome;
import io.submarine.tutorial.RequestCounts.Request;
import io.submarine.tutorial.Shop.Instance;

/**
 * Logged-in users who alternately read the sales figure and place an order, without
 * retries or sticky routing.
 */
final class Traffic implements AutoCloseable {

	static final int USERS = 4;

	/** Outlasts a restart of the database. */
	private static final Duration TIMEOUT = Duration.ofSeconds(25);

	private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(USERS);

	private final List<User> users = new ArrayList<>();

	private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

	private final Platform platform;

	private volatile long databaseDownUntil;

	Traffic(Platform platform) {
		this.platform = platform;
	}

	void start() throws Exception {
		for (int i = 0; i < USERS; i++) {
			User user = new User();
			user.logIn(this.platform.route().orElseThrow().instance);
			this.users.add(user);
			var _ = this.threads.scheduleWithFixedDelay(user::act, 0, 500, TimeUnit.MILLISECONDS);
		}
	}

	void databaseStops() {
		this.databaseDownUntil = Long.MAX_VALUE;
	}

	void databaseHasStarted() {
		this.databaseDownUntil = System.currentTimeMillis();
	}

	/**
	 * Waits until each user has finished its pending request, a further read and a
	 * further order.
	 */
	void awaitRequests() {
		Map<User, Integer> before = this.users.stream()
			.collect(Collectors.toMap(Function.identity(), (user) -> user.finished.get()));
		Platform.await("requests of all users")
			.until(() -> this.users.stream().allMatch((user) -> user.finished.get() >= before.get(user) + 3));
	}

	/** Returns the requests that have finished since the previous call. */
	List<Request> drain() {
		List<Request> drained = new ArrayList<>();
		while (!this.requests.isEmpty()) {
			drained.add(this.requests.remove());
		}
		return drained;
	}

	@Override
	public void close() {
		this.threads.shutdownNow();
	}

	private final class User {

		private final Customer browser = new Customer(TIMEOUT);

		private final AtomicInteger finished = new AtomicInteger();

		private String csrfToken;

		private boolean loggedIn;

		void logIn(Instance instance) throws Exception {
			this.browser.logIn(instance);
			this.csrfToken = this.browser.csrfToken(instance);
			this.loggedIn = true;
		}

		void act() {
			long start = System.currentTimeMillis();
			Outcome outcome = Traffic.this.platform.route().map((pod) -> send(pod, start)).orElse(Outcome.NO_REPLICA);
			Traffic.this.requests.add(new Request(start, System.currentTimeMillis(), outcome));
			this.finished.incrementAndGet();
		}

		private Outcome send(Pod pod, long start) {
			int status = Outcome.NO_RESPONSE;
			String detail;
			try {
				if (!this.loggedIn) {
					logIn(pod.instance);
				}
				HttpResponse<String> response = (this.finished.get() % 2 == 0)
						? this.browser.get(pod.instance, "/sales/tea")
						: this.browser.post(pod.instance, "/orders", "product=tea&_csrf=" + this.csrfToken);
				status = response.statusCode();
				detail = response.toString();
			}
			catch (Exception | AssertionError ex) {
				detail = ex.toString();
			}
			Outcome outcome = Outcome.of(status, pod.wasKilled(), start <= Traffic.this.databaseDownUntil);
			if (outcome == Outcome.LOGGED_OUT) {
				this.loggedIn = false;
			}
			if (outcome != Outcome.SUCCEEDED && !Traffic.this.threads.isShutdown()) {
				System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + outcome + " " + detail + ", see "
						+ pod.instance.logFile());
			}
			return outcome;
		}

	}

}

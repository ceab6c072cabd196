package io.submarine.cluster.benchmark.application;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import jakarta.servlet.http.HttpSession;

import org.springframework.core.env.Environment;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The workloads that send HTTP requests to their own process, in every profile. */
@RestController
class Web implements Workloads {

	private static final int SERIES_PER_JOB = 5;

	private final Environment environment;

	private final MeterRegistry meters;

	Web(Environment environment, MeterRegistry meters) {
		this.environment = environment;
		this.meters = meters;
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		all.put("health", (trial) -> Workload.blocking(() -> expect("/actuator/health", "\"UP\"")));
		all.putIfAbsent("scrape", this::scrapeOfPlainGauges);
		all.put("session read", (trial) -> session("/read", 0));
		all.put("session change", (trial) -> session("/change", 1));
	}

	@GetMapping("/login")
	String login(HttpSession session) {
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, Trial.current().name());
		session.setAttribute("order", Trial.current().order());
		return read(session);
	}

	@GetMapping("/read")
	String read(HttpSession session) {
		Order order = (Order) session.getAttribute("order");
		Trial.current().checkValue(order.withNumber(0));
		return Long.toString(order.number());
	}

	@GetMapping("/change")
	String change(HttpSession session) {
		Order order = (Order) session.getAttribute("order");
		session.setAttribute("order", order.withNumber(order.number() + 1));
		return read(session);
	}

	/** The baseline, which exports as many time series for each job as the library. */
	private Operation scrapeOfPlainGauges(Trial trial) {
		for (int i = 0; i < trial.size() * SERIES_PER_JOB; i++) {
			Gauge gauge = Gauge.builder("baseline.jobs.series" + i % SERIES_PER_JOB, () -> 0)
				.tags("cluster", "submarine-server", "deployment", "benchmark")
				.tag("name", "benchmark/unrelated-" + i / SERIES_PER_JOB)
				.register(this.meters);
			trial.atEnd(() -> this.meters.remove(gauge));
		}
		return Workload.blocking(() -> expect("/actuator/prometheus", "baseline_jobs"));
	}

	private Operation session(String path, int step) throws IOException {
		URLConnection login = open("/login");
		body(login);
		String cookie = login.getHeaderField("Set-Cookie").split(";", 2)[0];
		AtomicLong version = new AtomicLong();
		return Workload.blocking(() -> {
			URLConnection request = open(path);
			request.setRequestProperty("Cookie", cookie);
			Trial.check(Long.parseLong(body(request)) == version.addAndGet(step), "The session has lost a change");
		});
	}

	void expect(String path, String text) throws IOException {
		Trial.check(body(open(path)).contains(text), "The response of " + path + " does not contain " + text);
	}

	/** Uses a persistent connection. */
	private URLConnection open(String path) throws IOException {
		URLConnection connection = URI
			.create("http://127.0.0.1:" + this.environment.getProperty("local.server.port") + path)
			.toURL()
			.openConnection(Proxy.NO_PROXY);
		connection.setRequestProperty("Accept", "*/*");
		return connection;
	}

	private static String body(URLConnection connection) throws IOException {
		try (InputStream body = connection.getInputStream()) {
			return new String(body.readAllBytes(), StandardCharsets.UTF_8);
		}
	}

}

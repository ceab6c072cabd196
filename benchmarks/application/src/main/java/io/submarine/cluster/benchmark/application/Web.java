package io.submarine.cluster.benchmark.application;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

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

	private final Environment environment;

	Web(Environment environment) {
		this.environment = environment;
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		all.put("health", (trial) -> Workload.blocking(() -> expect("/actuator/health", "\"UP\"")));
		all.putIfAbsent("scrape", (trial) -> Workload.blocking(() -> expect("/actuator/prometheus", "jvm_memory")));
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

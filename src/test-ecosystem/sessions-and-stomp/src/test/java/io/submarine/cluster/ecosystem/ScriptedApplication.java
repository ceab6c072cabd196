package io.submarine.cluster.ecosystem;

import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.session.ReactiveClusterSessionRepository;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;

/**
 * A running Spring MVC or WebFlux application with a form login. Each request to
 * {@code /run} contains a list of steps, which the application applies to the session.
 */
final class ScriptedApplication implements AutoCloseable {

	static final String CONTEXT = "SPRING_SECURITY_CONTEXT";

	private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private static final String REQUEST_ID = "Request-Id";

	final ConfigurableApplicationContext context;

	private final WebApplicationType type;

	ScriptedApplication(WebApplicationType type, SpringApplicationBuilder builder) {
		this.type = type;
		this.context = builder.web(type)
			.sources((type == WebApplicationType.SERVLET) ? Servlet.class : Reactive.class)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"submarine.cluster.operation-timeout=30s")
			.run();
	}

	/**
	 * Completes when the application has finished the request, which can be after the
	 * response.
	 */
	CompletableFuture<String> send(Browser browser, String path, String form) {
		String id = UUID.randomUUID().toString();
		String port = this.context.getEnvironment().getProperty("local.server.port");
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.headers("Content-Type", "application/x-www-form-urlencoded", REQUEST_ID, id)
			.POST(HttpRequest.BodyPublishers.ofString(form));
		if (!browser.cookie.isEmpty()) {
			request.header("Cookie", "SESSION=" + browser.cookie);
		}
		if (this.type == WebApplicationType.REACTIVE) {
			// WebFlux never saves a session after the response.
			signal(id).complete(true);
		}
		return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
			.thenCombine(signal(id), (response, finished) -> browser.receive(response));
	}

	String run(Browser browser, String steps) {
		return send(browser, "/run?steps=" + steps, "").join();
	}

	String logIn(Browser browser, String user) {
		return send(browser, "/login", "password=secret&username=" + user).join();
	}

	/**
	 * Runs an action while a request has applied its steps but has not saved its session.
	 */
	String runAround(Browser browser, String steps, Supplier<String> action) {
		String id = UUID.randomUUID().toString();
		CompletableFuture<String> slow = send(browser, "/run?steps=" + steps + ",pause:" + id, "");
		signal("paused" + id).join();
		String result = action.get();
		signal("resume" + id).complete(true);
		return result + " during " + slow.join();
	}

	@SuppressWarnings("unchecked")
	Map<String, Session> sessionsOf(String user) {
		FindByIndexNameSessionRepository<Session> blocking = this.context
			.getBeanProvider(FindByIndexNameSessionRepository.class)
			.getIfAvailable();
		return (blocking != null) ? blocking.findByPrincipalName(user)
				: this.context.getBean(ReactiveClusterSessionRepository.class).findByPrincipalName(user).block();
	}

	@SuppressWarnings("unchecked")
	ReactiveSessionRepository<Session> repository() {
		return (this.type == WebApplicationType.SERVLET)
				? new ReactiveAdapter(this.context.getBean(FindByIndexNameSessionRepository.class))
				: this.context.getBean(ReactiveSessionRepository.class);
	}

	private CompletableFuture<Boolean> signal(String name) {
		return this.context.getBean(Interpreter.class).signal(name);
	}

	@Override
	public void close() {
		this.context.close();
	}

	static final class Browser {

		volatile String cookie = "";

		/** Describes a response without the random parts. */
		private String receive(HttpResponse<String> response) {
			String previous = this.cookie;
			response.headers()
				.allValues("Set-Cookie")
				.forEach((header) -> this.cookie = HttpCookie.parse(header).get(0).getValue());
			return "%s %s cookie=%s".formatted(response.statusCode(),
					response.headers()
						.firstValue("Location")
						.map((url) -> url.replaceFirst("http://[^/]+", ""))
						.orElse(response.body()),
					this.cookie.isEmpty() ? "none" : this.cookie.equals(previous) ? "kept" : "new");
		}

	}

	/** Spring Session JDBC has no reactive repository. */
	record ReactiveAdapter(
			FindByIndexNameSessionRepository<Session> target) implements ReactiveSessionRepository<Session> {

		@Override
		public Mono<Session> createSession() {
			return Mono.fromSupplier(this.target::createSession);
		}

		@Override
		public Mono<Void> save(Session session) {
			return Mono.fromRunnable(() -> this.target.save(session));
		}

		@Override
		public Mono<Session> findById(String id) {
			return Mono.fromSupplier(() -> this.target.findById(id));
		}

		@Override
		public Mono<Void> deleteById(String id) {
			return Mono.fromRunnable(() -> this.target.deleteById(id));
		}

	}

	/** The operations that the sessions of both web stacks have in common. */
	record Operations(Function<String, Object> get, BiConsumer<String, Object> set, Consumer<Duration> setTimeout,
			Supplier<String> describe, Runnable changeId, Runnable invalidate) {
	}

	abstract static class Interpreter {

		private final Map<String, CompletableFuture<Boolean>> signals = new ConcurrentHashMap<>();

		CompletableFuture<Boolean> signal(String name) {
			return this.signals.computeIfAbsent(name,
					(key) -> new CompletableFuture<Boolean>().orTimeout(60, TimeUnit.SECONDS));
		}

		/** Avoids the cost of hashing passwords. */
		@Bean
		PasswordEncoder passwordEncoder() {
			return new PasswordEncoder() {

				@Override
				public String encode(CharSequence password) {
					return password.toString();
				}

				@Override
				public boolean matches(CharSequence password, String encoded) {
					return encoded.contentEquals(password);
				}

			};
		}

		static UserDetails user(String name) {
			return User.withUsername(name).password("secret").roles("USER").build();
		}

		String interpret(List<String> steps, Operations session) {
			List<String> output = new ArrayList<>();
			steps.forEach((step) -> apply(step.split(":", -1), session, output));
			return output.toString();
		}

		@SuppressWarnings("unchecked")
		private void apply(String[] step, Operations session, List<String> output) {
			switch (step[0]) {
				case "describe" -> output.add(session.describe().get());
				case "get" -> output.add(String.valueOf(session.get().apply(step[1])));
				case "set" -> session.set().accept(step[1], new ArrayList<>(List.of(step[2])));
				case "text" -> session.set().accept(step[1], step[2]);
				case "remove" -> session.set().accept(step[1], null);
				case "mutate", "update" -> {
					if (session.get().apply(step[1]) instanceof List<?> list) {
						((List<String>) list).add(step[2]);
						if (step[0].equals("update")) {
							session.set().accept(step[1], list);
						}
					}
				}
				case "user" -> output.add((session.get().apply(CONTEXT) instanceof SecurityContext login)
						? login.getAuthentication().getName() : "anonymous");
				case "impersonate" -> {
					if (session.get().apply(CONTEXT) instanceof SecurityContext login) {
						login.setAuthentication(
								UsernamePasswordAuthenticationToken.authenticated("system", null, List.of()));
					}
				}
				case "timeout" -> session.setTimeout().accept(Duration.ofSeconds(Long.parseLong(step[1])));
				case "rename" -> session.changeId().run();
				case "invalidate" -> session.invalidate().run();
				case "pause" -> {
					signal("paused" + step[1]).complete(true);
					signal("resume" + step[1]).join();
				}
				default -> throw new IllegalArgumentException(step[0]);
			}
		}

	}

	@EnableAutoConfiguration
	@RestController
	static class Servlet extends Interpreter {

		@Bean
		UserDetailsService users() {
			return Interpreter::user;
		}

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.csrf((csrf) -> csrf.disable()).formLogin(Customizer.withDefaults()).build();
		}

		@Bean
		FilterRegistrationBean<Filter> completion() {
			FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
				try {
					chain.doFilter(request, response);
				}
				finally {
					signal(((HttpServletRequest) request).getHeader(REQUEST_ID)).complete(true);
				}
			});
			registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
			return registration;
		}

		@PostMapping("/run")
		String run(@RequestParam List<String> steps, HttpSession session, HttpServletRequest request) {
			return interpret(steps,
					new Operations(session::getAttribute, session::setAttribute,
							(timeout) -> session.setMaxInactiveInterval((int) timeout.toSeconds()),
							() -> List
								.of(new TreeSet<>(Collections.list(session.getAttributeNames())),
										session.getMaxInactiveInterval(), session.isNew(),
										session.getId().startsWith("00000000-0000"))
								.toString(),
							request::changeSessionId, session::invalidate));
		}

	}

	@EnableAutoConfiguration
	@RestController
	static class Reactive extends Interpreter {

		@Bean
		ReactiveUserDetailsService users() {
			return (name) -> Mono.just(user(name));
		}

		@Bean
		SecurityWebFilterChain security(ServerHttpSecurity http) {
			return http.csrf((csrf) -> csrf.disable()).formLogin(Customizer.withDefaults()).build();
		}

		@PostMapping("/run")
		Mono<String> run(@RequestParam List<String> steps, WebSession session) {
			session.start();
			Map<String, Object> attributes = session.getAttributes();
			Operations operations = new Operations(attributes::get, attributes::put, session::setMaxIdleTime,
					() -> new TreeSet<>(attributes.keySet()) + " " + session.getMaxIdleTime(),
					() -> session.changeSessionId().block(), () -> session.invalidate().block());
			return Mono.fromSupplier(() -> interpret(steps, operations)).subscribeOn(Schedulers.boundedElastic());
		}

	}

}

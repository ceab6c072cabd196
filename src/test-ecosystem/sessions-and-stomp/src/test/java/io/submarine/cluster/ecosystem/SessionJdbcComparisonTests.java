package io.submarine.cluster.ecosystem;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.submarine.cluster.ecosystem.ScriptedApplication.Browser;
import io.submarine.cluster.ecosystem.ScriptedApplication.ReactiveAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.FlushMode;
import org.springframework.session.IndexResolver;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.config.annotation.web.server.EnableSpringWebSession;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.jdbc.config.annotation.web.http.EnableJdbcHttpSession;
import org.springframework.transaction.support.TransactionOperations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Sends the same random requests to an application that stores its sessions in the
 * cluster and to one that uses Spring Session JDBC, and compares the responses. The
 * random requests avoid only the differences that the sessions guide lists. You can
 * choose other requests with {@code -Dsessions.seed} and {@code -Dsessions.rounds}.
 */
class SessionJdbcComparisonTests {

	private static final long SEED = Long.getLong("sessions.seed", 1);

	private static final int ROUNDS = Integer.getInteger("sessions.rounds", 120);

	private static final String SHOW = "describe,user,get:a,get:b,get:c";

	private final Random random = new Random(SEED);

	private final List<Side> sides = new ArrayList<>();

	/** Whether both stores treat a change without setAttribute in the same way. */
	private boolean sameSaveMode;

	@TempDir
	Path directory;

	@AfterEach
	void stop() {
		this.sides.forEach((side) -> side.application().close());
	}

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void clusterSessionsBehaveLikeSpringSessionJdbcWithDefaultSettings(WebApplicationType type) {
		start(type, Object.class);
		compareRandomRequests(true);
		verifyIdleSessionExpires();
		verifyDocumentedDifferences();
	}

	@ParameterizedTest
	@CsvSource({ "ON_SET_ATTRIBUTE,IMMEDIATE", "ON_GET_ATTRIBUTE,ON_SAVE", "ALWAYS,ON_SAVE" })
	void clusterSessionsBehaveLikeSpringSessionJdbcWithCustomSaveAndFlushModes(SaveMode saveMode, FlushMode flushMode) {
		this.sameSaveMode = true;
		start(WebApplicationType.SERVLET, Customizations.class, "spring.session.timeout=2h",
				"spring.session.jdbc.save-mode=" + saveMode, "spring.session.jdbc.flush-mode=" + flushMode);
		// With ON_GET_ATTRIBUTE, JDBC lets unchanged attributes overwrite parallel
		// updates.
		compareRandomRequests(saveMode != SaveMode.ON_GET_ATTRIBUTE);
	}

	private void start(WebApplicationType type, Class<?> beans, String... properties) {
		this.sides.add(new Side(new ScriptedApplication(type, new SpringApplicationBuilder(beans).properties(properties)
			.properties("submarine.cluster.data-dir=" + this.directory))));
		Class<?> store = (type == WebApplicationType.SERVLET) ? ServletJdbc.class : ReactiveJdbc.class;
		this.sides.add(new Side(new ScriptedApplication(type,
				new SpringApplicationBuilder(beans, Database.class, store).properties(properties)
					.properties("submarine.cluster.enabled=false"))));
		assertThat(onBoth((side) -> side.application().repository().createSession().block().getClass().getSimpleName()))
			.containsExactly("ClusterSession", "JdbcSession");
	}

	private void compareRandomRequests(boolean parallel) {
		System.out.println("Seed: " + SEED);
		for (int round = 0; round < ROUNDS; round++) {
			int browser = this.random.nextInt(3);
			String user = oneOf("alice", "bob");
			switch (this.random.nextInt(parallel ? 14 : 10)) {
				case 0, 1 -> compare("browser " + browser + " login " + user,
						(side) -> side.application().logIn(side.browser(browser), user));
				case 2 -> compare("browser " + browser + " logout",
						(side) -> side.application().send(side.browser(browser), "/logout", "").join());
				case 3 -> run(browser, steps() + "," + oneOf("rename", "invalidate", "timeout:600", "timeout:9000"));
				case 4 -> run(browser, steps() + ",impersonate");
				case 5 -> {
					// None of these times is within a renewal interval of a timeout.
					Duration idle = Duration.ofMinutes(Long.parseLong(oneOf("23", "46", "230")));
					compare(user + " is idle for " + idle, (side) -> side.age(user, idle));
				}
				case 6 -> compare("log out everywhere " + user, (side) -> side.deleteAll(user));
				case 7, 8, 9 -> run(browser, steps());
				default -> runInParallel(browser);
			}
			run(browser, SHOW);
			compare("index", (side) -> side.index("alice") + side.index("bob") + side.index("system"));
		}
	}

	private void runInParallel(int browser) {
		// JDBC fails if both requests add the same attribute, so only one of them uses
		// the attribute that may be missing.
		run(browser, "set:a:1,text:b:1");
		boolean slowAdds = this.random.nextBoolean();
		String slow = step("a") + "," + step("b") + (slowAdds ? "," + step("c") : "");
		String fast = step("a") + "," + step("b") + (slowAdds ? "" : "," + step("c"))
				+ oneOf("", "", "", ",invalidate");
		compare(fast + " during " + slow,
				(side) -> side.application().runAround(side.browser(browser), slow, () -> side.run(browser, fast)));
	}

	private void verifyIdleSessionExpires() {
		compare("login", (side) -> side.application().logIn(side.browser(0), "carol"));
		for (Side side : this.sides) {
			Session session = side.application().sessionsOf("carol").values().iterator().next();
			session.setMaxInactiveInterval(Duration.ofSeconds(1));
			side.application().repository().save(session).block();
			await().atMost(Duration.ofSeconds(30))
				.until(() -> side.application().repository().findById(session.getId()).block() == null);
		}
		assertThat(run(0, SHOW)).contains("anonymous", "cookie=new");
	}

	/**
	 * Each assertion has the result of the cluster first, and the result of JDBC second.
	 */
	private void verifyDocumentedDifferences() {
		run(1, "set:a:1");
		run(1, "mutate:a:2");
		assertThat(onBoth((side) -> side.run(1, "get:a"))).containsExactly("200 [[1, 2]] cookie=kept",
				"200 [[1]] cookie=kept");
		assertThat(afterRace("text:new:slow", "text:new:fast", "get:new")).containsExactly("200 [slow] cookie=kept",
				"200 [fast] cookie=kept");
		assertThat(afterRace("text:a:slow", "rename", "get:a")).containsExactly("200 [old] cookie=kept",
				"200 [null] cookie=new");
		assertThat(afterRace("get:a", "timeout:-1", "describe")).extracting((response) -> response.contains("-1"))
			.containsExactly(true, false);
		compare("login", (side) -> side.application().logIn(side.browser(0), "dave"));
		run(0, "timeout:-1");
		assertThat(onBoth((side) -> side.deleteAll("dave"))).containsExactly("[]", "[[SPRING_SECURITY_CONTEXT]]");
	}

	private List<String> afterRace(String slow, String fast, String query) {
		return onBoth((side) -> {
			Browser browser = new Browser();
			ScriptedApplication application = side.application();
			application.run(browser, "text:a:old");
			application.runAround(browser, slow, () -> application.run(browser, fast));
			return application.run(browser, query);
		});
	}

	private String steps() {
		return String.join(",",
				Stream.generate(() -> step(oneOf("a", "b", "c"))).limit(1L + this.random.nextInt(4)).toList());
	}

	private String step(String attribute) {
		return oneOf("get", "set", "text", "remove", this.sameSaveMode ? "mutate" : "update", "update") + ":"
				+ attribute + ":" + oneOf("1", "2");
	}

	private String oneOf(String... choices) {
		return choices[this.random.nextInt(choices.length)];
	}

	private String run(int browser, String steps) {
		String response = compare("browser " + browser + " " + steps, (side) -> side.run(browser, steps));
		assertThat(response).startsWith("200");
		return response;
	}

	private String compare(String description, Function<Side, String> action) {
		List<String> results = onBoth(action);
		System.out.println(description + " -> " + results.get(0));
		assertThat(results.get(0)).as("%s with seed %s", description, SEED).isEqualTo(results.get(1));
		return results.get(0);
	}

	private List<String> onBoth(Function<Side, String> action) {
		return this.sides.stream().map(action).toList();
	}

	record Side(ScriptedApplication application, List<Browser> browsers) {

		Side(ScriptedApplication application) {
			this(application, List.of(new Browser(), new Browser(), new Browser()));
		}

		Browser browser(int index) {
			return this.browsers.get(index);
		}

		String run(int browser, String steps) {
			return this.application.run(browser(browser), steps);
		}

		String index(String user) {
			return sessionsOf(user).stream()
				.map((session) -> new TreeSet<>(session.getAttributeNames()).toString())
				.sorted()
				.toList()
				.toString();
		}

		String age(String user, Duration idle) {
			for (Session session : sessionsOf(user)) {
				session.setLastAccessedTime(Instant.now().minus(idle));
				// Without a change, the cluster would record the time in the background.
				session.setAttribute("idle", idle);
				this.application.repository().save(session).block();
			}
			return index(user);
		}

		String deleteAll(String user) {
			sessionsOf(user).forEach((session) -> this.application.repository().deleteById(session.getId()).block());
			return index(user);
		}

		/** JDBC also lists expired sessions until its cleanup job runs. */
		private List<Session> sessionsOf(String user) {
			String name = this.application.context.containsBean("indexResolver") ? "tenant/" + user : user;
			return this.application.sessionsOf(name)
				.values()
				.stream()
				.filter((session) -> !session.isExpired())
				.toList();
		}

	}

	static class Customizations {

		@Bean
		SessionIdGenerator idGenerator() {
			AtomicInteger next = new AtomicInteger();
			// The column has a fixed width of 36 characters.
			return () -> new UUID(0, next.incrementAndGet()).toString();
		}

		@Bean
		IndexResolver<Session> indexResolver() {
			return (session) -> {
				String user = new PrincipalNameIndexResolver<>().resolveIndexValueFor(session);
				return (user != null)
						? Map.of(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "tenant/" + user)
						: Map.of();
			};
		}

	}

	static class Database {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
				.generateUniqueName(true)
				.addScript("org/springframework/session/jdbc/schema-h2.sql")
				.build();
		}

		@Bean
		DataSourceTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

	}

	@EnableJdbcHttpSession
	static class ServletJdbc {

		/**
		 * Applies the properties as Spring Boot's module for Spring Session JDBC does.
		 */
		@Bean
		SessionRepositoryCustomizer<JdbcIndexedSessionRepository> properties(Environment environment) {
			return (repository) -> {
				if (environment.containsProperty("spring.session.timeout")) {
					repository.setDefaultMaxInactiveInterval(
							environment.getProperty("spring.session.timeout", Duration.class));
					repository.setSaveMode(environment.getProperty("spring.session.jdbc.save-mode", SaveMode.class));
					repository.setFlushMode(environment.getProperty("spring.session.jdbc.flush-mode", FlushMode.class));
				}
			};
		}

	}

	@EnableSpringWebSession
	static class ReactiveJdbc {

		@Bean
		JdbcIndexedSessionRepository jdbcRepository(DataSource dataSource) {
			return new JdbcIndexedSessionRepository(new JdbcTemplate(dataSource),
					TransactionOperations.withoutTransaction());
		}

		@Bean
		@SuppressWarnings("unchecked")
		ReactiveSessionRepository<Session> reactiveRepository(FindByIndexNameSessionRepository<?> repository) {
			return new ReactiveAdapter((FindByIndexNameSessionRepository<Session>) repository);
		}

	}

}

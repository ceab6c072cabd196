package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.session.ReactiveClusterSessionRepository;
import io.submarine.cluster.session.SessionUnavailableException;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.InBothModes.Mode;
import io.submarine.cluster.testing.Instances;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpCookie;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.MapSession;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.session.web.http.HeaderHttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.session.web.server.session.SpringSessionWebSessionStore;
import org.springframework.web.server.session.DefaultWebSessionManager;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Uses the repositories of a server and a client, which share a controllable clock. */
@Tag("server")
@InBothModes
@ExtendWith(OutputCaptureExtension.class)
class ClusterSessionRepositoryTests {

	private static final String PRINCIPAL = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

	@RegisterExtension
	final Instances instances = new Instances();

	private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

	private boolean knowsLogins = true;

	private ClusterInstance server;

	private ClusterInstance client;

	private ClusterSessionRepository first;

	private ClusterSessionRepository second;

	@BeforeEach
	void start() {
		this.server = this.instances
			.start(Object.class, "submarine.cluster.sessions.max-size=1MB",
					"submarine.cluster.sessions.anonymous-max-size=1MB")
			.getBean(ClusterInstance.class);
		this.client = this.instances.start().getBean(ClusterInstance.class);
		this.first = new ServletSessionRepository(store(this.server, "shop"));
		this.second = new ServletSessionRepository(store(this.client, "shop"));
	}

	@Test
	void sessionsAreSharedWithinTheirNamespaceUnderHashedKeys() {
		Session session = save(PRINCIPAL, "alice");
		assertThat(load(session).getCreationTime()).isEqualTo(this.now);
		assertThat(this.second.findByIndexNameAndIndexValue("other", "alice")).isEmpty();
		ClusterSessionRepository other = new ServletSessionRepository(store(this.client, "shop/admin"));
		assertThat(other.findById(session.getId())).isNull();
		assertThat(other.findByPrincipalName("alice")).isEmpty();
		assertThat(entries()).hasSize(2)
			.allSatisfy((entry) -> assertThat(entry.getKey()).doesNotContain(session.getId(), "alice"));
	}

	@Test
	void nullIdPrincipalOrIndexNameMatchesNoSession() {
		Session anonymous = save("name", 1);
		save(PRINCIPAL, "null");
		assertThat(this.first.findByPrincipalName(null)).isEmpty();
		assertThat(this.first.findByIndexNameAndIndexValue(null, "null")).isEmpty();
		assertThat(this.first.findById(null)).isNull();
		this.first.deleteById(null);
		ReactiveClusterSessionRepository reactive = new WebFluxSessionRepository(store(this.client, "shop"));
		assertThat(reactive.findByPrincipalName(null).block()).isEmpty();
		assertThat(reactive.findById(null).block()).isNull();
		reactive.deleteById(null).block();
		assertThat(load(anonymous)).isNotNull();
	}

	@Test
	void parallelSavesKeepAllChanges() {
		Session session = save("removed", 1);
		List<SessionSaver> savers = Stream.of(this.server, this.client)
			.map((instance) -> new SessionSaver(store(instance, "shop")))
			.toList();
		List<Session> copies = Stream.generate(() -> load(session)).limit(40).toList();
		copies.get(3).removeAttribute("removed");
		copies.get(4).setMaxInactiveInterval(Duration.ofHours(2));
		copies.get(5).setAttribute(PRINCIPAL, "alice");
		IntStream.range(0, 40).mapToObj((i) -> {
			copies.get(i).setAttribute("a" + i, i);
			return savers.get(i % 2).save(copies.get(i));
		}).toList().forEach(CompletableFuture::join);
		// A second save must not undo what the first save has merged.
		copies.get(39).setAttribute("a39", "again");
		this.first.save(copies.get(39));
		assertThat(load(session).getAttributeNames()).hasSize(41).doesNotContain("removed");
		assertThat(load(session).getMaxInactiveInterval()).hasHours(2);
		assertThat(this.first.findByPrincipalName("alice")).containsOnlyKeys(session.getId());
	}

	@Test
	void changesInsideAnAttributeAreSavedWithoutSetAttribute() {
		Session reader = load(save("cart", new ArrayList<>()));
		assertThat(reader.<List<String>>getAttribute("cart")).isEmpty();
		Session writer = load(reader);
		writer.<List<String>>getAttribute("cart").add("book");
		this.second.save(writer);
		this.second.save(reader);
		assertThat(load(reader).<List<String>>getAttribute("cart")).containsExactly("book");
	}

	@Test
	void changesInsideAnAttributeOfSpringAreSavedOnlyAfterSetAttribute() {
		String name = "SPRING_SECURITY_SAVED_REQUEST";
		Session session = load(save(name, new ArrayList<>()));
		List<String> value = session.getAttribute(name);
		value.add("temporary");
		this.second.save(session);
		assertThat(load(session).<List<String>>getAttribute(name)).isEmpty();
		session.setAttribute(name, value);
		this.second.save(session);
		assertThat(load(session).<List<String>>getAttribute(name)).containsExactly("temporary");
	}

	@Test
	void sessionScopedBeanIsSavedWithoutSetAttributeButOnlyIfModified() {
		String name = "scopedTarget.cart";
		Session reader = load(save(name, new ArrayList<>()));
		Session writer = load(reader);
		writer.<List<String>>getAttribute(name).add("book");
		this.second.save(writer);
		reader.setAttribute(name, reader.getAttribute(name));
		this.second.save(reader);
		assertThat(load(reader).<List<String>>getAttribute(name)).containsExactly("book");
	}

	@Test
	void unchangedSessionIsWrittenOnlyWhenItsExpiryNeedsRenewing() {
		// The capacity is serialized, but does not survive deserialization.
		Map<String, String> map = new HashMap<>(1024);
		map.put("key", "value");
		Session session = save("map", map);
		for (int second = 0; second < 60; second++) {
			this.now = this.now.plusSeconds(1);
			Session copy = load(session);
			copy.setLastAccessedTime(this.now);
			copy.setAttribute("map", copy.getAttribute("map"));
			this.second.save(copy);
			this.second.save(copy);
		}
		await().until(() -> load(session).getLastAccessedTime().equals(this.now));
		assertThat(entries()).extracting(Entry::getVersion).containsExactly(2L);
	}

	@Test
	void sessionExpiresOneRenewalIntervalAfterItsTimeout() {
		Session session = save(PRINCIPAL, "alice");
		Session permanent = save("name", 1);
		permanent.setMaxInactiveInterval(Duration.ofSeconds(-1));
		this.first.save(permanent);
		this.now = this.now.plusSeconds(31 * 60 - 1);
		assertThat(load(session).isExpired()).isFalse();
		this.now = this.now.plusSeconds(1);
		assertThat(load(session)).isNull();
		assertThat(this.first.findByPrincipalName("alice")).isEmpty();
		assertThat(load(permanent)).isNotNull();
	}

	@Test
	void savingASessionWithAnExpiredAccessTimeOrAZeroTimeoutDeletesIt() {
		Session backdated = save(PRINCIPAL, "alice");
		backdated.setLastAccessedTime(this.now.minusSeconds(30 * 60));
		this.first.save(backdated);
		Session shortened = save(PRINCIPAL, "alice");
		shortened.setMaxInactiveInterval(Duration.ZERO);
		this.first.save(shortened);
		assertThat(entries()).isEmpty();
	}

	@Test
	void longRequestDoesNotExpireASessionThatOtherRequestsHaveRenewed() {
		Session slow = save("name", 1);
		this.now = this.now.plusSeconds(20 * 60);
		Session fast = load(slow);
		fast.setLastAccessedTime(this.now);
		fast.setAttribute("fast", 1);
		this.second.save(fast);
		this.now = this.now.plusSeconds(20 * 60);
		slow.setAttribute("slow", 1);
		this.first.save(slow);
		assertThat(load(slow).getAttributeNames()).contains("fast", "slow");
	}

	@Test
	void saveDoesNotRecreateADeletedSession() {
		Session session = save(PRINCIPAL, "alice");
		this.second.deleteById(session.getId());
		session.setAttribute("late", 1);
		this.first.save(session);
		session.changeSessionId();
		this.first.save(session);
		assertThat(entries()).isEmpty();
	}

	@Test
	void staleSaveIsIgnoredAfterThePrincipalWasRemovedOrChanged() {
		for (String next : new String[] { null, "bob" }) {
			Session slow = save(PRINCIPAL, "alice");
			Session logout = load(slow);
			logout.setAttribute(PRINCIPAL, next);
			this.second.save(logout);
			slow.setAttribute("private", 1);
			this.first.save(slow);
			slow.setAttribute(PRINCIPAL, "impersonated");
			this.first.save(slow);
			assertThat(load(slow).<String>getAttribute(PRINCIPAL)).isEqualTo(next);
			assertThat(load(slow).getAttributeNames()).doesNotContain("private");
		}
	}

	@Test
	void twoConcurrentLoginsFromOneAnonymousSessionBothSucceed() {
		Session anonymous = save("token", 1);
		for (Session copy : List.of(load(anonymous), load(anonymous))) {
			copy.changeSessionId();
			copy.setAttribute(PRINCIPAL, "alice");
			this.second.save(copy);
			assertThat(load(copy).getAttributeNames()).containsOnly("token", PRINCIPAL);
		}
		assertThat(load(anonymous)).isNull();
		ClusterSession ended = (ClusterSession) this.first.findByPrincipalName("alice").values().iterator().next();
		this.first.deleteById(ended.getId());
		store(this.client, "shop").delete(ended.stored().record()).join();
		assertThat(this.first.findByPrincipalName("alice")).as("the other login after a repeated logout").hasSize(1);
	}

	@Test
	void loginSpanningSeveralSavesSucceedsAfterTheAnonymousSessionWasDeleted() {
		Session login = load(save("token", 1));
		this.first.deleteById(login.getId());
		login.changeSessionId();
		login.removeAttribute("token");
		this.second.save(login);
		assertThat(load(login)).isNull();
		login.setAttribute(PRINCIPAL, "alice");
		this.second.save(login);
		assertThat(load(login).getAttributeNames()).containsOnly(PRINCIPAL);
	}

	@Test
	void attributeUpdateFindsTheSessionByPrincipalAfterAnIdChangeAndRunsOnACallbackThread() {
		Session renamed = save(PRINCIPAL, "tenant/alice");
		ClusterSession own = (ClusterSession) load(renamed);
		own.setLastAccessedTime(this.now);
		SessionRequest request = new SessionRequest();
		request.remember(own);
		renamed.changeSessionId();
		this.first.save(renamed);
		StoredAttributes.Key key = new StoredAttributes.Key(own.getId(), "alice", "alice", this.now.toEpochMilli(),
				"thread")
			.inRequest(Map.of(SessionRequest.ATTRIBUTE, request)::get);
		new ClusterStoredAttributes(store(this.client, "shop"),
				ClusterParts.of(this.client, List.of(this.client)).services())
			.update(key, (current) -> Optional.of(Thread.currentThread().getName()))
			.join();
		assertThat(load(renamed).<String>getAttribute("thread")).contains("cluster-service-");
	}

	@Test
	void principalIndexIsUpdatedWhenTheSessionIdOrPrincipalChanges() {
		Session session = save(PRINCIPAL, "alice");
		session.changeSessionId();
		this.first.save(session);
		assertThat(this.second.findByPrincipalName("alice")).containsOnlyKeys(session.getId());
		session.setAttribute(PRINCIPAL, "bob");
		this.first.save(session);
		assertThat(this.second.findByPrincipalName("bob")).containsOnlyKeys(session.getId());
		assertThat(entries()).hasSize(2);
		session.removeAttribute(PRINCIPAL);
		this.first.save(session);
		assertThat(entries()).hasSize(1);
	}

	@Test
	void sessionIsFoundByTheReactivePrincipalIndexName() {
		Session session = save(ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
		assertThat(new WebFluxSessionRepository(store(this.client, "shop")).findByPrincipalName("alice").block())
			.containsOnlyKeys(session.getId());
	}

	@Test
	void attributeThatFailsToDeserializeThrowsButStaysStored(CapturedOutput output) {
		Session saved = save("profile", new Unreadable());
		SessionStore store = store(this.client, "shop");
		Session session = new ServletSessionRepository(store).findById(saved.getId());
		assertThat(store.unreadable()).isZero();
		assertThatIllegalStateException().isThrownBy(() -> session.getAttribute("profile"))
			.withMessageContaining("'profile'");
		assertThat(store.unreadable()).isOne();
		assertThat(output).contains("Cannot deserialize the session attribute 'profile'")
			.doesNotContain(saved.getId(), "confidential");
		session.setAttribute("other", 1);
		this.second.save(session);
		assertThat(load(saved).getAttributeNames()).containsOnly("profile", "other");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void loginEndsOnceItsPendingSecondFactorHasBeenUnreadableForTenMinutes(boolean reactive) {
		Session saved = save(PRINCIPAL, "alice");
		saved.setAttribute("secondFactorPending", new Unreadable());
		this.first.save(saved);
		Session failing = load(saved);
		assertThatIllegalStateException().isThrownBy(() -> failing.getAttribute("secondFactorPending"));
		this.second.save(failing);
		this.now = this.now.plus(Duration.ofMinutes(10));
		Session found = reactive
				? new WebFluxSessionRepository(store(this.client, "shop")).findById(saved.getId()).block()
				: load(saved);
		assertThat(found).isNull();
		assertThat(entries()).isEmpty();
	}

	@Test
	void sessionMayExceedTheLimitForValues() {
		Session guest = save("upload", new byte[1_040_000]);
		assertThat(load(guest).<byte[]>getAttribute("upload")).hasSize(1_040_000);
		Session user = save(PRINCIPAL, "alice");
		user.setAttribute("upload", new byte[700_000]);
		this.first.save(user);
		assertThat(load(user).<byte[]>getAttribute("upload")).hasSize(700_000);
		// Large sessions leave the last quarter of the quota to ordinary logins.
		assertThatThrownBy(() -> save(PRINCIPAL, "x".repeat(70_000))).isInstanceOf(SessionUnavailableException.class);
		assertThat(load(save(PRINCIPAL, "y".repeat(50_000)))).isNotNull();
	}

	@Test
	void oversizedOrNonSerializableAttributeIsRejectedWithItsName() {
		for (int size : List.of(1 << 20, 20_000_000)) {
			assertThatIllegalArgumentException().isThrownBy(() -> save("upload", new byte[size]))
				.withMessageContainingAll("'upload'", "the limit is 1048576 bytes");
		}
		assertThatIllegalArgumentException().isThrownBy(() -> save("cart", List.of(new Object())))
			.withMessageContainingAll("'cart'", "java.lang.Object");
		assertThatIllegalArgumentException().isThrownBy(() -> this.first.save(new MapSession()));
	}

	@Test
	void userWhoFillsTheSessionQuotaCannotBlockOrEvictOtherUsersSessions(CapturedOutput output) {
		Session existing = save(PRINCIPAL, "alice");
		String mallory = "x".repeat(10_000);
		IntStream.range(0, 60).forEach((i) -> save(PRINCIPAL, mallory));
		assertThat(load(save(PRINCIPAL, "bob"))).isNotNull();
		assertThat(load(existing)).isNotNull();
		assertThat(this.second.findByPrincipalName(mallory)).hasSize(entries().size() / 2 - 2);
		// In database mode, the client applies the log too.
		assertThat(output.getAll().lines())
			.filteredOn((line) -> line.contains("The quota 'sessions' has reached its limit of 1048576 bytes"))
			.hasSize((this.instances.mode() == Mode.DATABASE) ? 2 : 1);
	}

	@Test
	void sessionsExpiredThroughTheSessionRegistryDoNotAccumulate() {
		SpringSessionBackedSessionRegistry<?> registry = new SpringSessionBackedSessionRegistry<>(this.second);
		List<String> ids = new ArrayList<>();
		for (int i = 0; i < 20; i++) {
			this.now = this.now.plusSeconds(1);
			registry.getAllSessions("mallory", false).forEach((session) -> session.expireNow());
			ids.add(save(PRINCIPAL, "mallory").getId());
		}
		assertThat(this.first.findByPrincipalName("mallory")).containsOnlyKeys(ids.subList(9, 20));
		assertThat(entries()).hasSize(2 * 11);
	}

	@Test
	void floodOfLargeAnonymousSessionsDoesNotEvictSmallOrRevisitedSessions() {
		assumeTrue(this.instances.mode() == Mode.SERVER_LIST, "In database mode, a budget rejects the flood");
		Session small = save("token", 1);
		Session returned = save("request", new byte[50_000]);
		returned.setAttribute("token", 1);
		this.first.save(returned);
		Session similar = save("request", new byte[50_000]);
		IntStream.range(0, 30).forEach((i) -> save("request", new byte[50_000]));
		assertThat(load(similar)).isNull();
		assertThat(load(small)).isNotNull();
		assertThat(load(returned)).isNotNull();
	}

	@Test
	void withoutSpringSecurityASessionThatWasReadAgainIsNoLongerAnonymous() {
		this.knowsLogins = false;
		this.first = new ServletSessionRepository(store(this.server, "shop"));
		Session login = save("user", "ann");
		this.first.save(login);
		assertThat(entries()).extracting(Entry::getQuota).containsExactly(Quota.ANONYMOUS_SESSIONS);
		Session again = this.first.findById(login.getId());
		again.setLastAccessedTime(this.now.plusMillis(5));
		this.first.save(again);
		await().untilAsserted(() -> assertThat(entries()).extracting(Entry::getQuota).containsExactly(Quota.SESSIONS));
	}

	@Test
	void sessionThatCannotGrowCanStillBeRevoked() {
		Session revoked = save(PRINCIPAL, "alice");
		growUntilRejected(revoked, SessionUnavailableException.class);
		new SpringSessionBackedSessionRegistry<>(this.second).getSessionInformation(revoked.getId()).expireNow();
		assertThat(load(revoked)).isNull();
	}

	@Test
	void sessionAtTheSizeLimitCanStillBeRevoked() {
		Session revoked = save("data", new byte[(1 << 20) - 1_000]);
		revoked.setAttribute(SessionChanges.REVOKED, true);
		revoked.setAttribute("more", new byte[1_000]);
		this.first.save(revoked);
		assertThat(load(revoked)).isNull();
	}

	@Test
	void fullQuotaRejectsNewLoginsAndLogsNobodyOut() {
		SessionStore store = store(this.client, "shop");
		SessionSaver saver = new SessionSaver(store);
		Map<Session, CompletableFuture<?>> saves = new HashMap<>();
		for (int i = 0; i < 60; i++) {
			Session session = store.create();
			session.setAttribute(PRINCIPAL, "user" + i);
			session.setAttribute("data", new byte[30_000]);
			saves.put(session, saver.save(session));
		}
		List<Session> accepted = saves.keySet()
			.stream()
			.filter((session) -> saves.get(session).handle((done, failure) -> failure == null).join())
			.toList();
		assertThat(accepted).hasSizeBetween(20, 29).allMatch((session) -> this.first.findById(session.getId()) != null);
		assertThatThrownBy(() -> IntStream.range(0, 20).forEach((i) -> save(PRINCIPAL, i + "x".repeat(15_000))))
			.isInstanceOf(SessionUnavailableException.class)
			.cause()
			.hasMessageContainingAll("the quota is full", "submarine.cluster.sessions.max-size");
		Session growing = load(accepted.get(0));
		growing.setAttribute("data", new byte[60_000]);
		this.second.save(growing);
		assertThat(accepted).allMatch((session) -> load(session) != null);
		this.first.deleteById(growing.getId());
		assertThat(load(save(PRINCIPAL, "y".repeat(10_000)))).isNotNull();
	}

	@Test
	void severalGreedyAccountsOrAnotherApplicationLeaveRoomForLogins() {
		Session existing = save(PRINCIPAL, "alice");
		ClusterSessionRepository blog = new ServletSessionRepository(store(this.client, "blog"));
		for (boolean greedy : List.of(true, false)) {
			List<Session> flood = new ArrayList<>();
			ClusterSessionRepository sessions = greedy ? this.first : blog;
			assertThatThrownBy(() -> IntStream.range(0, 60).forEach((i) -> {
				Session session = sessions.createSession();
				session.setAttribute(PRINCIPAL, "mallory" + (greedy ? i % 5 : i));
				session.setAttribute("data", new byte[30_000]);
				sessions.save(session);
				flood.add(session);
			})).isInstanceOf(SessionUnavailableException.class);
			flood.forEach((session) -> assertThat(sessions.findById(session.getId())).isNotNull());
			Session honest = save(PRINCIPAL, "x".repeat(20_000));
			assertThat(List.of(existing, honest)).allMatch((session) -> load(session) != null);
			this.first.deleteById(honest.getId());
			flood.forEach((session) -> sessions.deleteById(session.getId()));
		}
	}

	@Test
	void listenerInitializesANewSessionWithoutOverwritingTheRequest() {
		listen(this.client);
		new SessionEvents(store(this.client, "shop"), this, (event) -> {
			Session session = ((AbstractSessionEvent) event).getSession();
			session.setMaxInactiveInterval(Duration.ofMinutes(5));
			session.setAttribute("language", "en");
			session.setAttribute("theme", "dark");
		}).start();
		Session plain = save("language", "de");
		Session custom = this.first.createSession();
		custom.setMaxInactiveInterval(Duration.ofHours(2));
		this.first.save(custom);
		await().until(() -> Stream.of(plain, custom).allMatch((each) -> load(each).getAttribute("theme") != null));
		assertThat(load(plain).getMaxInactiveInterval()).hasMinutes(5);
		assertThat(load(plain).<String>getAttribute("language")).isEqualTo("de");
		assertThat(load(custom).getMaxInactiveInterval()).hasHours(2);
	}

	@Test
	void logoutTakesEffectEvenIfAParallelRequestChangedTheSessionId() {
		Session otherDevice = save(PRINCIPAL, "alice");
		this.now = this.now.plusSeconds(1);
		for (boolean delete : List.of(true, false)) {
			Session renamed = save(PRINCIPAL, "alice");
			ClusterSession logout = (ClusterSession) load(renamed);
			renamed.changeSessionId();
			this.first.save(renamed);
			if (delete) {
				store(this.client, "shop").delete(logout.stored().record()).join();
			}
			else {
				logout.removeAttribute(PRINCIPAL);
				this.second.save(logout);
			}
			assertThat(this.first.findByPrincipalName("alice")).containsOnlyKeys(otherDevice.getId());
		}
	}

	@Test
	void invalidatedWebSessionIsDeletedEvenIfAParallelRequestChangedItsId() {
		Session renamed = save(PRINCIPAL, "alice");
		DefaultWebSessionManager manager = new DefaultWebSessionManager();
		manager.setSessionStore(
				new SpringSessionWebSessionStore<>(new WebFluxSessionRepository(store(this.client, "shop"))));
		MockServerWebExchange logout = MockServerWebExchange
			.builder(MockServerHttpRequest.post("/logout").cookie(new HttpCookie("SESSION", renamed.getId())))
			.sessionManager(manager)
			.build();
		new ClusterSessionWebFilter().filter(logout, (exchange) -> exchange.getSession().flatMap((session) -> {
			assertThat(session.getId()).isEqualTo(renamed.getId());
			renamed.changeSessionId();
			this.first.save(renamed);
			return session.invalidate();
		})).block();
		assertThat(load(renamed)).isNull();
	}

	@Test
	void slowListenerStillReceivesOtherUsersSessionEventsAfterASessionFlood() {
		assumeTrue(this.instances.mode() == Mode.SERVER_LIST, "In database mode, a budget rejects the flood");
		CompletableFuture<Boolean> released = new CompletableFuture<>();
		List<String> delayed = new CopyOnWriteArrayList<>();
		new SessionEvents(store(this.server, "shop"), this, (event) -> {
			released.join();
			delayed.add(event.getClass().getSimpleName() + " "
					+ ((AbstractSessionEvent) event).getSession().getAttribute(PRINCIPAL));
		}).start();
		try {
			List<String> events = listen(this.server);
			this.first.deleteById(save(PRINCIPAL, "alice").getId());
			Session expiring = save(PRINCIPAL, "bob");
			expiring.setMaxInactiveInterval(Duration.ofSeconds(1));
			this.first.save(expiring);
			await().until(() -> events.contains("SessionExpiredEvent bob"));
			for (int i = 0; i < 120; i++) {
				Session session = this.first.createSession();
				session.setAttribute(PRINCIPAL, (i % 2 == 0) ? "mallory" : null);
				session.setAttribute("data", new byte[50_000]);
				this.first.save(session);
				this.first.deleteById(session.getId());
			}
			save(PRINCIPAL, "last");
		}
		finally {
			released.complete(true);
		}
		await().until(() -> delayed.contains("SessionCreatedEvent last"));
		assertThat(delayed).contains("SessionDeletedEvent alice", "SessionExpiredEvent bob");
	}

	@Test
	void everyInstanceReceivesSessionEventsThatIncludeTheSessionAttributes() {
		List<List<String>> received = List.of(listen(this.server), listen(this.client));
		this.first.deleteById(save(PRINCIPAL, "alice").getId());
		Session brief = save(PRINCIPAL, "bob");
		brief.setMaxInactiveInterval(Duration.ofMillis(100));
		this.first.save(brief);
		await().untilAsserted(() -> assertThat(received)
			.allSatisfy((events) -> assertThat(events).filteredOn((event) -> !event.endsWith("null"))
				.containsExactlyInAnyOrder("SessionCreatedEvent alice", "SessionDeletedEvent alice",
						"SessionCreatedEvent bob", "SessionExpiredEvent bob")));
	}

	@Test
	void floodOfAnonymousSessionsDoesNotEvictAuthenticatedSessions() {
		assumeTrue(this.instances.mode() == Mode.SERVER_LIST, "In database mode, a budget rejects the flood");
		List<String> events = listen(this.client);
		Session login = save(PRINCIPAL, "alice");
		IntStream.range(0, 25).forEach((i) -> save("data", new byte[50_000]));
		await().until(() -> events.contains("SessionExpiredEvent null"));
		assertThat(load(login)).isNotNull();
	}

	@Test
	void requestLoadsItsSessionOnceAndCanDeleteItAfterChangingTheId() throws Exception {
		String id = save(PRINCIPAL, "alice").getId();
		new ClusterSessionFilter().doFilter(new MockHttpServletRequest(), new MockHttpServletResponse(),
				(request, response) -> {
					Session own = this.first.findById(id);
					own.setLastAccessedTime(this.now);
					assertThat(this.first.findById(id)).isSameAs(own);
					this.first.deleteById(own.changeSessionId());
					assertThat(this.first.findById(id)).isNull();
				});
		assertThat(SessionRequest.CURRENT.get()).isNull();
	}

	@Test
	void errorPageGetsTheStoredSessionAfterAChangeWasRejected() throws Exception {
		SessionRepositoryFilter<Session> sessions = new SessionRepositoryFilter<>(this.first);
		sessions.setHttpSessionIdResolver(new HeaderHttpSessionIdResolver("Session"));
		MockHttpServletRequest original = new MockHttpServletRequest();
		original.addHeader("Session", save("cart", "tea").getId());
		FilterChain application = (request, response) -> {
			HttpSession session = ((HttpServletRequest) request).getSession();
			if (request.getDispatcherType() == DispatcherType.ERROR) {
				response.getWriter().print(session.getAttribute("cart"));
			}
			else {
				session.setAttribute("cart", List.of(new Object()));
			}
		};
		FilterChain chain = (request, response) -> sessions.doFilter(request, response, application);
		MockHttpServletResponse page = new MockHttpServletResponse();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new ClusterSessionFilter().doFilter(original, page, chain));
		original.setDispatcherType(DispatcherType.ERROR);
		new ClusterSessionFilter().doFilter(original, page, chain);
		assertThat(page.getContentAsString()).isEqualTo("tea");
	}

	/** Stores the largest attribute that the cluster accepts for the session. */
	private void growUntilRejected(Session session, Class<?> rejection) {
		int size = 0;
		for (int step = 1 << 19; step > 0; step /= 2) {
			session.setAttribute("data", new byte[size + step]);
			try {
				this.first.save(session);
				size += step;
			}
			catch (RuntimeException ex) {
				assertThat(ex).isInstanceOf(rejection);
			}
		}
	}

	private List<String> listen(ClusterInstance instance) {
		List<String> events = new CopyOnWriteArrayList<>();
		new SessionEvents(store(instance, "shop"), this, (event) -> events.add(event.getClass().getSimpleName() + " "
				+ ((AbstractSessionEvent) event).getSession().getAttribute(PRINCIPAL)))
			.start();
		// The subscription connects in the background.
		await().until(() -> save("probe", 1) != null && !events.isEmpty());
		return events;
	}

	private Session save(String name, Object value) {
		Session session = this.first.createSession();
		session.setAttribute(name, value);
		this.first.save(session);
		return session;
	}

	private Session load(Session session) {
		return this.second.findById(session.getId());
	}

	private List<Entry> entries() {
		return this.server.transientEntries().list("list", Keys.TRANSIENT, Duration.ofSeconds(30)).join();
	}

	private SessionStore store(ClusterInstance instance, String namespace) {
		SessionStore.Settings settings = new SessionStore.Settings(namespace, Duration.ofMinutes(30), Duration.ZERO,
				UuidSessionIdGenerator.getInstance(),
				new AttributeSerializer(new JavaFormat(getClass().getClassLoader(), null)), SessionOptions.DEFAULTS,
				this.knowsLogins);
		return new SessionStore(instance.transientEntries(), instance.topics(), settings, new Clock() {

			@Override
			public long nanoTime() {
				return System.nanoTime();
			}

			@Override
			public long wallMillis() {
				return ClusterSessionRepositoryTests.this.now.toEpochMilli();
			}

		});
	}

	static final class Unreadable implements Serializable {

		private void readObject(ObjectInputStream input) throws IOException {
			throw new IOException("confidential");
		}

	}

}

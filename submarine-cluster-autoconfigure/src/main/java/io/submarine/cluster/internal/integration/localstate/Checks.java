package io.submarine.cluster.internal.integration.localstate;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The checks for state that is local to each instance. A check must not create beans or
 * change the objects that it inspects.
 */
final class Checks {

	private static final String SECURITY = Components.SECURITY;

	private static final String REPUBLISH = "spring.modulith.events.republish-outstanding-events-on-restart";

	private static final String LEGACY_REPUBLISH = "spring.modulith.republish-outstanding-events-on-restart";

	private static final Pattern RANDOM_UUID = Pattern
		.compile("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

	/**
	 * The packages of the caches and cache managers that keep their entries in one JVM.
	 */
	private static final List<String> LOCAL_CACHES = List.of("java.util.", "com.github.benmanes.caffeine.",
			"org.ehcache.", "org.cache2k.", "org.springframework.cache.concurrent.",
			"org.springframework.cache.caffeine.");

	private static final Set<String> SESSION_PARAMETERS = Set.of("jakarta.servlet.http.HttpSession",
			"org.springframework.web.server.WebSession",
			"org.springframework.web.servlet.mvc.support.RedirectAttributes");

	private static final Pattern SESSION_EVENT = Pattern.compile("org\\.springframework\\.(session\\.events"
			+ "|security\\.(core|web)\\.session)\\.\\w*Session(Created|Creation|Deleted|Destroyed|Expired)?Event");

	private Checks() {
	}

	static List<Check> all(Set<String> sharedCaches) {
		List<Check> checks = new ArrayList<>();
		checks.add(new Check("http-sessions", when(Checks::hasLocalSessions),
				"HTTP sessions are stored in the memory of one instance. If the application uses sessions, "
						+ "users lose them when a request reaches another instance.",
				"Add the dependency org.springframework.boot:spring-boot-session, and leave "
						+ "submarine.cluster.sessions.enabled set to true. Do not define an in-memory session repository. "
						+ "With Apache Shiro, also use its ServletContainerSessionManager."));
		checks.add(new Check("stomp-broker", when(Checks::hasUnbridgedBroker),
				"The simple STOMP broker delivers messages only to the browsers that are connected to the "
						+ "same instance.",
				"Set submarine.cluster.stomp.enabled to true, and do not combine the simple broker with a broker relay."));
		checks.add(new Check("session-listener", Checks::sessionListeners,
				"With sessions in the cluster, this listener is called on every instance for each session.",
				"If its work must happen only once, such as writing an audit record, let the listener return unless a LeaderElection bean reports isLeader(). "
						+ "Ignore this finding after that change, or if the listener only releases local resources."));
		checks.add(new Check("sockjs", when(Checks::hasSockJs),
				"A SockJS connection that falls back to HTTP fails when one of its requests reaches another instance.",
				"Replace SockJS with a plain WebSocket endpoint. Alternatively, enable sticky routing on the load balancer and ignore this finding."));
		checks.add(new Check("scheduled", Checks::scheduledMethods, "This @Scheduled method runs on every instance.",
				"To run it on only one instance, add scheduler = \"clusterScheduler\" to the annotation. If the method maintains local state or registers jobs, ignore this finding."));
		checks.add(new Check("scheduled-task", RecurringTasks::registered,
				"A recurring task of this bean or class is registered with Spring, for example by a SchedulingConfigurer, and runs on every instance.",
				"To run it on only one instance, inject ClusterScheduler and let every instance call schedule(name, schedule, task) instead. If the task is meant to be local, ignore this finding."));
		checks.add(new Check("task-scheduler", RecurringTasks::schedulerUsers,
				"This bean uses a scheduler directly. A task that it schedules at startup runs on every instance, and a task cannot be canceled from another instance.",
				"For recurring tasks, inject ClusterScheduler and let every instance call schedule(name, schedule, task) instead. For one-time work, call ClusterTasks.enqueue, and run the task in a @TaskHandler method. "
						+ "If the tasks are meant to be local, ignore this finding."));
		checks.add(new Check("poller", RecurringTasks::pollers,
				"This Spring Integration adapter polls its source on every instance.",
				"To poll on only one instance, disable the automatic startup of the adapter, give it a role, and define a LockRegistryLeaderInitiator for that role with the library's LockRegistry. "
						+ "If the source passes each item to only one instance, ignore this finding."));
		checks.add(new Check("cache",
				(components) -> localCaches(components).filter((name) -> !sharedCaches.contains(name))
					.filter(isRegion(components).negate()),
				"When one instance updates or evicts an entry of this cache, the other instances keep the old"
						+ " value.",
				"Add the name of the cache to submarine.cluster.caches."));
		checks.add(new Check("cache-region", (components) -> sharedCaches.stream().filter(isRegion(components)),
				"This name in submarine.cluster.caches is a region of Hibernate's second-level cache. The property does not apply to Hibernate, so it does not prevent stale entities.",
				"Remove the name from submarine.cluster.caches, and set spring.jpa.properties.hibernate.cache.use_second_level_cache to false."));
		checks.add(new Check("quartz", when(Checks::hasUnclusteredQuartz),
				"Quartz uses a job store that is in memory or not clustered, so every instance fires the "
						+ "triggers.",
				"Create Quartz's tables, and set spring.quartz.job-store-type to jdbc. In spring.quartz.properties, set org.quartz.jobStore.isClustered to true "
						+ "and org.quartz.scheduler.instanceId to AUTO. Alternatively, replace Quartz with @Scheduled methods on the cluster scheduler."));
		checks.add(new Check("modulith-republishing",
				when((components) -> Boolean
					.parseBoolean(components.resolve("${" + REPUBLISH + ":${" + LEGACY_REPUBLISH + ":false}}"))),
				"An instance that starts also resubmits the Spring Modulith events that other instances are "
						+ "still processing.",
				"Set " + REPUBLISH + " to false, and resubmit failed events from a job, as the recipe for "
						+ "Spring Modulith describes."));
		checks.add(new Check("second-level-cache", when(Checks::hasLocalSecondLevelCache),
				"Hibernate's second-level cache does not see the changes that other instances make, so it "
						+ "returns stale entities.",
				"Set spring.jpa.properties.hibernate.cache.use_second_level_cache to false, and do not enable the query cache. "
						+ "The property submarine.cluster.caches does not apply to Hibernate. If the cached data never changes, ignore this finding."));
		checks.add(new Check("rate-limiter", Checks::rateLimiters,
				"This rate limiter counts the calls of each instance separately, so every instance allows the"
						+ " full rate.",
				"Replace the rate limiter with a Bucket4j bucket from the ClusterProxyManager bean."));
		checks.add(new Check("session-registry",
				whenPresent(SECURITY + "core.session.SessionRegistryImpl",
						SECURITY + "core.session.InMemoryReactiveSessionRegistry"),
				"Spring Security's session registry knows only the logins on one instance, so maximumSessions"
						+ " is not enforced across instances.",
				"Store the sessions with Spring Session JDBC or in the cluster, and remove your own session registry, so that the auto-configured registry is used."));
		checks.add(new Check("oauth2-clients", when(Checks::hasLocalAuthorizedClients),
				"The OAuth2 access and refresh tokens of a user exist only on the instance that obtained " + "them.",
				"Store the sessions with Spring Session JDBC or in the cluster, remove your own authorized client service and repository, and do not inject that service. "
						+ "Alternatively, define an authorized client service that uses a database."));
		checks.add(new Check("one-time-tokens",
				whenPresent(SECURITY + "authentication.ott.InMemoryOneTimeTokenService",
						SECURITY + "authentication.ott.reactive.InMemoryReactiveOneTimeTokenService"),
				"A one-time login token is valid only on the instance that generated it.",
				"Define a token service that uses a database, such as JdbcOneTimeTokenService."));
		checks.add(new Check("oidc-logout",
				whenPresent(SECURITY + "oauth2.client.oidc.session.InMemoryOidcSessionRegistry",
						SECURITY + "oauth2.client.oidc.server.session.InMemoryReactiveOidcSessionRegistry"),
				"An OIDC back-channel logout ends only the sessions that were created on the instance that "
						+ "receives it.",
				"Store the sessions with Spring Session JDBC or in the cluster, and define an OidcSessionRegistry or ReactiveOidcSessionRegistry bean that uses a database."));
		checks.add(new Check("oidc-logout-cookie", when(Checks::hasWrongLogoutCookie),
				"An OIDC back-channel logout does not end any session, because Spring Security sends the session ID in a cookie that Spring Session does not recognize.",
				"Set server.servlet.session.cookie.name to the name that the OidcBackChannelLogoutHandler uses (JSESSIONID by default), "
						+ "and define a DefaultCookieSerializerCustomizer bean that calls setUseBase64Encoding(false)."));
		checks.add(new Check("authorization-server",
				whenPresent(SECURITY + "oauth2.server.authorization.InMemoryOAuth2AuthorizationService",
						SECURITY + "oauth2.server.authorization.InMemoryOAuth2AuthorizationConsentService"),
				"The authorization server keeps codes, tokens or consents in memory, so other instances do "
						+ "not recognize them.",
				"Define JdbcOAuth2AuthorizationService and JdbcOAuth2AuthorizationConsentService beans."));
		checks.add(new Check("remember-me-tokens",
				whenPresent(SECURITY + "web.authentication.rememberme.InMemoryTokenRepositoryImpl"),
				"A remember-me token is valid only on the instance that issued it.",
				"Use a PersistentTokenRepository that stores the tokens in a database."));
		checks.add(new Check("remember-me-key",
				when((components) -> components
					.values(SECURITY + "web.authentication.rememberme.TokenBasedRememberMeServices", "getKey")
					.anyMatch(Checks::looksGenerated)),
				"The remember-me key is a random UUID. If it was generated at startup, other instances reject"
						+ " the cookies of this instance.",
				"Configure the same secret key on all instances."));
		checks.add(new Check("remember-me-services", when(Checks::hasCustomRememberMe),
				"The application has a custom RememberMeServices, which this report cannot verify. If it keeps recently rotated tokens in memory, "
						+ "parallel requests to different instances fail with a CookieTheftException.",
				"Review the class, move any such state to shared storage, and then ignore this finding."));
		checks.add(new Check("signing-key",
				when((components) -> components
					.values("com.nimbusds.jose.jwk.source.ImmutableJWKSet", "getJWKSet.getKeys")
					.filter((key) -> Components.read(key, "isPrivate").anyMatch(Boolean.TRUE::equals))
					.flatMap((key) -> Components.read(key, "getKeyID"))
					.anyMatch(Checks::looksGenerated)),
				"The ID of a JWT signing key is a random UUID. If the key or its ID was generated at startup,"
						+ " the tokens of this instance cannot be verified with the keys of other instances.",
				"Define a JWKSource bean that loads the same key, with the same ID, on all instances."));
		checks.add(new Check("generated-password", when(Checks::hasGeneratedPassword),
				"Spring Boot has generated a different password for the default user on each instance.",
				"Set spring.security.user.password, or define your own users."));
		return checks;
	}

	private static Function<Components, Stream<String>> when(Predicate<Components> condition) {
		return (components) -> condition.test(components) ? Stream.of("") : Stream.empty();
	}

	private static Function<Components, Stream<String>> whenPresent(String... types) {
		return when((components) -> components.has(types));
	}

	private static boolean hasLocalSessions(Components components) {
		if (components.has("org.springframework.session.MapSessionRepository",
				"org.springframework.session.ReactiveMapSessionRepository")) {
			return true;
		}
		// Shiro's own session manager bypasses Spring Session.
		if (components.values("org.apache.shiro.mgt.SessionsSecurityManager", "getSessionManager")
			.anyMatch((manager) -> components.is(manager, "org.apache.shiro.session.mgt.NativeSessionManager"))) {
			return true;
		}
		if (components.has("jakarta.servlet.ServletContext")) {
			return !components.defines("org.springframework.session.web.http.SessionRepositoryFilter")
					&& !isStateless(components, "web.context.SecurityContextHolderFilter", "securityContextRepository",
							"web.context.RequestAttributeSecurityContextRepository");
		}
		return components.values("org.springframework.web.server.session.DefaultWebSessionManager", "getSessionStore")
			.anyMatch((store) -> components.is(store, "org.springframework.web.server.session.InMemoryWebSessionStore"))
				&& !isStateless(components, "web.server.context.ReactorContextWebFilter", "repository",
						"web.server.context.NoOpServerSecurityContextRepository");
	}

	/**
	 * Returns whether the application has declared in all its security filter chains that
	 * it does not use sessions, and no bean contradicts that declaration.
	 */
	private static boolean isStateless(Components components, String filter, String field, String repository) {
		return components.has(SECURITY + filter)
				&& components.values(SECURITY + filter, field)
					.allMatch((used) -> components.is(used, SECURITY + repository))
				&& !components.definesScope("session")
				&& components.beans().values().stream().noneMatch(Checks::isControllerWithSession);
	}

	private static boolean isControllerWithSession(Object bean) {
		MergedAnnotations annotations = MergedAnnotations.from(bean.getClass(), SearchStrategy.TYPE_HIERARCHY);
		return annotations.isPresent(Controller.class)
				&& (annotations.isPresent("org.springframework.web.bind.annotation.SessionAttributes")
						|| applicationMethods(bean).flatMap((method) -> Stream.of(method.getParameterTypes()))
							.anyMatch((type) -> SESSION_PARAMETERS.contains(type.getName())));
	}

	private static boolean hasUnbridgedBroker(Components components) {
		return components.has("org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler")
				&& !components.has("io.submarine.cluster.internal.integration.stomp.StompBridge");
	}

	private static Stream<String> sessionListeners(Components components) {
		if (!components.has("io.submarine.cluster.internal.integration.session.SessionEvents")) {
			return Stream.empty();
		}
		return components.beans()
			.entrySet()
			.stream()
			.filter((bean) -> !bean.getKey().startsWith("submarine.") && !isIn(bean.getValue(), "org.springframework."))
			.filter((bean) -> components.is(bean.getValue(), "jakarta.servlet.http.HttpSessionListener")
					|| eventTypes(bean.getValue(), components.declaredType(bean.getKey()))
						.anyMatch(SESSION_EVENT.asMatchPredicate()))
			.map(Map.Entry::getKey);
	}

	/**
	 * Returns the names of the event classes that a bean listens to. Only the declared
	 * type reveals the event class of a lambda expression.
	 */
	private static Stream<String> eventTypes(Object bean, ResolvableType declared) {
		Stream<Class<?>> annotated = applicationMethods(bean).flatMap((method) -> Stream
			.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class))
			.flatMap(
					(listener) -> Stream.concat(Stream.of(listener.classes()), Stream.of(method.getParameterTypes()))));
		Stream<Class<?>> implemented = Stream.of(ResolvableType.forInstance(bean), declared)
			.flatMap((type) -> Stream.ofNullable(type.as(ApplicationListener.class).resolveGeneric()));
		return Stream.concat(annotated, implemented).map(Class::getName);
	}

	private static boolean hasSockJs(Components components) {
		return components.values("org.springframework.web.servlet.handler.SimpleUrlHandlerMapping", "getUrlMap")
			.flatMap((handlers) -> ((Map<?, ?>) handlers).values().stream())
			.anyMatch((handler) -> components.is(handler,
					"org.springframework.web.socket.sockjs.support.SockJsHttpRequestHandler"));
	}

	private static boolean hasCustomRememberMe(Components components) {
		return components.ofType(SECURITY + "web.authentication.RememberMeServices")
			.anyMatch((services) -> !AopProxyUtils.ultimateTargetClass(services)
				.getName()
				.startsWith("org.springframework."));
	}

	private static boolean hasWrongLogoutCookie(Components components) {
		String serializer = "org.springframework.session.web.http.DefaultCookieSerializer";
		return components.defines("org.springframework.session.web.http.SessionRepositoryFilter") && components
			.values(SECURITY + "config.annotation.web.configurers.oauth2.client.OidcBackChannelLogoutHandler",
					"sessionCookieName")
			.anyMatch((name) -> !components.values(serializer, "cookieName").allMatch(name::equals)
					|| components.values(serializer, "useBase64Encoding").anyMatch(Boolean.TRUE::equals));
	}

	private static boolean hasGeneratedPassword(Components components) {
		String boot = "org.springframework.boot.security.autoconfigure.";
		return components.has(boot + "UserDetailsServiceAutoConfiguration",
				boot + "ReactiveUserDetailsServiceAutoConfiguration")
				&& components.values(boot + "SecurityProperties", "getUser.isPasswordGenerated")
					.anyMatch(Boolean.TRUE::equals);
	}

	private static Stream<String> scheduledMethods(Components components) {
		if (!components.has(ScheduledAnnotationBeanPostProcessor.class.getName())) {
			return Stream.empty();
		}
		return components.beans()
			.entrySet()
			.stream()
			.flatMap((bean) -> applicationMethods(bean.getValue())
				.filter((method) -> runsOnEveryInstance(components, method))
				.map((method) -> bean.getKey() + "." + method.getName()));
	}

	private static boolean runsOnEveryInstance(Components components, Method method) {
		return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
			.stream()
			.anyMatch((scheduled) -> !"clusterScheduler".equals(components.resolve(scheduled.scheduler()))
					&& !Scheduled.CRON_DISABLED.equals(components.resolve(scheduled.cron())))
				&& !MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
					.isPresent("net.javacrumbs.shedlock.spring.annotation.SchedulerLock");
	}

	private static Stream<Method> applicationMethods(Object bean) {
		if (isIn(bean, "org.springframework.") || isIn(bean, "java.")) {
			return Stream.empty();
		}
		try {
			return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(ClassUtils.getUserClass(bean),
					ReflectionUtils.USER_DECLARED_METHODS));
		}
		catch (IllegalStateException ex) {
			// A method refers to a missing class, so Spring cannot process the
			// annotations of this bean either.
			return Stream.empty();
		}
	}

	private static Stream<String> localCaches(Components components) {
		// Spring Cloud's cache of service instances is meant to be local.
		List<CacheManager> managers = components.ofType(CacheManager.class)
			.filter((manager) -> !isIn(manager, "org.springframework.cloud."))
			.toList();
		Stream<String> existing = managers.stream()
			.flatMap((manager) -> manager.getCacheNames()
				.stream()
				.filter((name) -> Stream.ofNullable(manager.getCache(name))
					.anyMatch((cache) -> isLocalCache(cache.getNativeCache()))));
		// Most managers create a cache on first use, which is usually after this check.
		boolean allLocal = !managers.isEmpty() && managers.stream().allMatch(Checks::isLocalCache);
		return allLocal ? Stream.concat(existing, declaredCaches(components)) : existing;
	}

	/**
	 * Recognizes the caches that only Hibernate uses. Spring's cache manager lists them
	 * if it shares a JCache manager with Hibernate, but Hibernate bypasses Spring's
	 * caches.
	 */
	private static Predicate<String> isRegion(Components components) {
		Set<String> regions = new HashSet<>(HibernateRegions.names(components));
		if (!regions.isEmpty()) {
			declaredCaches(components).forEach(regions::remove);
		}
		return regions::contains;
	}

	private static Stream<String> declaredCaches(Components components) {
		return components.ofType(CacheOperationSource.class)
			.flatMap((source) -> components.beans().values().stream().flatMap((bean) -> declaredCaches(source, bean)));
	}

	private static Stream<String> declaredCaches(CacheOperationSource source, Object bean) {
		return applicationMethods(bean)
			.flatMap((method) -> Stream.ofNullable(source.getCacheOperations(method, bean.getClass())))
			.flatMap(Collection::stream)
			.flatMap((operation) -> operation.getCacheNames().stream());
	}

	private static boolean hasUnclusteredQuartz(Components components) {
		return Stream
			.concat(components.ofType("org.quartz.Scheduler"),
					components.values("org.springframework.scheduling.quartz.SchedulerFactoryBean", "getScheduler"))
			.flatMap((scheduler) -> Components.read(scheduler, "getMetaData.isJobStoreClustered"))
			.anyMatch(Boolean.FALSE::equals);
	}

	private static boolean hasLocalSecondLevelCache(Components components) {
		return HibernateRegions.factories(components)
			.filter((factory) -> Components.read(factory, "getCache.getCacheRegionNames").findAny().isPresent())
			.flatMap((factory) -> Components.read(factory, "getCache.getRegionFactory"))
			.filter((regions) -> components.is(regions, "org.hibernate.cache.jcache.internal.JCacheRegionFactory"))
			.flatMap((regions) -> Components.read(regions, "getCacheManager"))
			.anyMatch(Checks::isLocalCache);
	}

	private static Stream<String> rateLimiters(Components components) {
		Stream<String> beans = components.names((bean) -> components.is(bean, "io.github.bucket4j.local.LocalBucket"));
		Stream<Object> resilience4j = Stream
			.concat(components.values("io.github.resilience4j.ratelimiter.RateLimiter", "getName"), components
				.values("io.github.resilience4j.ratelimiter.RateLimiterRegistry", "getAllRateLimiters.getName"));
		return Stream.concat(beans, resilience4j.map(Object::toString));
	}

	/**
	 * Inspects the repositories, because Spring Boot's in-memory service also exists when
	 * the tokens are stored in the session.
	 */
	private static boolean hasLocalAuthorizedClients(Components components) {
		return components
			.values("io.submarine.cluster.internal.integration.security.SessionAuthorizedClientRepository",
					"isServiceRequired")
			.anyMatch(Boolean.TRUE::equals)
				|| Stream
					.of("AuthenticatedPrincipalOAuth2AuthorizedClientRepository",
							"server.AuthenticatedPrincipalServerOAuth2AuthorizedClientRepository")
					.flatMap((type) -> components.values(SECURITY + "oauth2.client.web." + type,
							"authorizedClientService"))
					.anyMatch((service) -> isIn(service, SECURITY + "oauth2.client.InMemory"));
	}

	private static boolean isLocalCache(Object cache) {
		return LOCAL_CACHES.stream().anyMatch((prefix) -> isIn(cache, prefix));
	}

	private static boolean isIn(Object object, String prefix) {
		return object.getClass().getName().startsWith(prefix);
	}

	private static boolean looksGenerated(Object key) {
		return RANDOM_UUID.matcher(key.toString()).matches();
	}

	/**
	 * A check for one kind of local state.
	 *
	 * @param search returns the name of each occurrence, or one empty string if
	 * occurrences have no names
	 */
	record Check(String id, Function<Components, Stream<String>> search, String problem, String remedy) {

		List<Finding> run(Components components) {
			return this.search.apply(components)
				.distinct()
				.sorted()
				.map((name) -> new Finding(name.isEmpty() ? this.id : this.id + ":" + name, this.problem, this.remedy))
				.toList();
		}

	}

}

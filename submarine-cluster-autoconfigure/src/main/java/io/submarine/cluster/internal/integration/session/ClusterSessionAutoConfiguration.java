package io.submarine.cluster.internal.integration.session;

import java.io.ObjectInputFilter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.actuator.metrics.Meters;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.HttpSessionProperties;
import io.submarine.cluster.internal.properties.WebNamespaceProperties;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.session.ClusterSessionRepository;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletContext;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionProperties;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.Order;
import org.springframework.core.convert.ConversionService;
import org.springframework.session.FlushMode;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSession;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.util.ClassUtils;

/**
 * Auto-configuration that stores the HTTP sessions of a servlet application in the
 * cluster. All session stores run before {@link SessionAutoConfiguration}. This class
 * runs last among them, so that every other store takes precedence.
 *
 * @see ReactiveClusterSessionAutoConfiguration
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
		beforeName = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ Session.class, SessionAutoConfiguration.class })
@ConditionalOnWebApplication
@ConditionalOnBean(ClusterInstance.class)
@ConditionalOnBooleanProperty(name = "submarine.cluster.sessions.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ HttpSessionProperties.class, WebNamespaceProperties.class })
final class ClusterSessionAutoConfiguration {

	static SessionStore createStore(ApplicationContext context, String serverTimeoutProperty) {
		Services services = ClusterParts
			.findServices(context.getBean(Cluster.class), context.getBeanProvider(ClusterInstance.class))
			.orElseThrow(() -> new IllegalStateException(
					"Cannot store HTTP sessions in the cluster because the Cluster bean has been replaced, "
							+ "for example with a mock. Set submarine.cluster.sessions.enabled=false to use the web server's sessions."));
		Binder binder = Binder.get(context.getEnvironment());
		return new SessionStore(services.transientEntries(), services.topics(), new SessionStore.Settings(
				context.getBean(WebNamespaceProperties.class).namespaceOr(services.applicationName()),
				timeout(context, binder, serverTimeoutProperty),
				context.getBean(HttpSessionProperties.class).maxStaleness(),
				context.getBeanProvider(SessionIdGenerator.class).getIfAvailable(UuidSessionIdGenerator::getInstance),
				new AttributeSerializer(format(context)), options(context, binder), ClassUtils
					.isPresent("org.springframework.security.core.context.SecurityContext", context.getClassLoader())),
				Clock.SYSTEM);
	}

	private static AttributeFormat format(ApplicationContext context) {
		ObjectInputFilter filter = context.getBeanProvider(ObjectInputFilter.class).getIfAvailable();
		Optional<AttributeFormat> custom = BeanFactoryAnnotationUtils
			.qualifiedBeansOfType((ListableBeanFactory) context.getAutowireCapableBeanFactory(),
					ConversionService.class, ApplicationFormat.CONVERSION_SERVICE)
			.values()
			.stream()
			.findFirst()
			.map(ApplicationFormat::of);
		if (custom.isEmpty() && context.containsBean(ApplicationFormat.REDIS_SERIALIZER)) {
			custom = Optional
				.of(ApplicationFormat.ofRedisSerializer(context.getBean(ApplicationFormat.REDIS_SERIALIZER)));
		}
		if (custom.isPresent() && filter != null) {
			Loggers.get(ClusterSessionAutoConfiguration.class)
				.warn("The ObjectInputFilter bean does not protect HTTP sessions, because the application has its own session serializer. "
						+ "Restrict the classes in that serializer, or remove the bean '{}' or '{}'.",
						ApplicationFormat.CONVERSION_SERVICE, ApplicationFormat.REDIS_SERIALIZER);
		}
		return custom.orElseGet(() -> new JavaFormat(context.getClassLoader(), filter));
	}

	private static SessionOptions options(ApplicationContext context, Binder binder) {
		ObjectProvider<IndexResolver<Session>> resolver = context
			.getBeanProvider(ResolvableType.forClassWithGenerics(IndexResolver.class, Session.class));
		// Code that relies on the modes of its previous store would lose changes without
		// them.
		SaveMode saveMode = binder.bind("spring.session.jdbc.save-mode", SaveMode.class)
			// Spring Session JDBC applies ALWAYS before it loads the attributes, so that
			// mode has no effect there.
			.map((mode) -> (mode == SaveMode.ALWAYS) ? SaveMode.ON_SET_ATTRIBUTE : mode)
			.orElse(binder.bind("spring.session.data.redis.save-mode", SaveMode.class).orElse(null));
		FlushMode flushMode = binder.bind("spring.session.jdbc.flush-mode", FlushMode.class)
			.orElseGet(() -> binder.bind("spring.session.data.redis.flush-mode", FlushMode.class)
				.orElseGet(SessionOptions.DEFAULTS::flushMode));
		return new SessionOptions(saveMode, flushMode, resolver.getIfAvailable());
	}

	private static Duration timeout(ApplicationContext context, Binder binder, String serverProperty) {
		Duration timeout;
		if (ClassUtils.isPresent("org.springframework.boot.session.autoconfigure.SessionTimeout",
				context.getClassLoader())) {
			timeout = context.getBean(SessionTimeout.class).getTimeout();
		}
		else {
			// Spring Boot 4.0.0 has no SessionTimeout.
			timeout = context.getBean(SessionProperties.class).getTimeout();
			BindResult<String> server = binder.bind(serverProperty, String.class);
			if (timeout == null && server.isBound()) {
				timeout = DurationStyle.detectAndParse(server.get(), ChronoUnit.SECONDS);
			}
		}
		if (timeout == null) {
			return MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
		}
		// As in a servlet container, a configured value of zero means "no timeout".
		return timeout.isZero() ? SessionRecord.NO_TIMEOUT : timeout;
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnMissingBean(SessionRepository.class)
	@Import(SpringHttpSessionConfiguration.class)
	static final class ServletConfiguration {

		@Bean("submarine.sessionStore")
		SessionStore sessionStore(ApplicationContext context) {
			return createStore(context, "server.servlet.session.timeout");
		}

		@Bean("submarine.sessionRepository")
		ClusterSessionRepository sessionRepository(SessionStore store) {
			return new ServletSessionRepository(store);
		}

		@Bean("submarine.storedSessionAttributes")
		StoredAttributes storedAttributes(SessionStore store, ObjectProvider<ClusterInstance> instances,
				Cluster cluster) {
			return new ClusterStoredAttributes(store, ClusterParts.findServices(cluster, instances).orElseThrow());
		}

		@Bean("submarine.sessionEvents")
		SessionEvents sessionEvents(SessionStore store, ClusterSessionRepository repository,
				ApplicationContext context) {
			return new SessionEvents(store, repository, context);
		}

		@Bean("submarine.servletContextSessionSettings")
		ServletContextSettings servletContextSettings(SessionStore store, SessionProperties properties,
				ObjectProvider<DefaultCookieSerializer> cookies) {
			return new ServletContextSettings(store, properties.getTimeout() != null, cookies);
		}

		@Bean("submarine.servletContextSessionDefaults")
		ServletContextInitializer servletContextDefaults(ServletContextSettings settings) {
			return new FirstInitializer(settings);
		}

		@Bean("submarine.sessionFilter")
		FilterRegistrationBean<ClusterSessionFilter> sessionFilter(SessionProperties properties) {
			return register(new ClusterSessionFilter(),
					Math.max(properties.getServlet().getFilterOrder(), Ordered.HIGHEST_PRECEDENCE + 1) - 1,
					DispatcherType.ASYNC, DispatcherType.ERROR);
		}

		@Bean("submarine.saveBeforeCommitFilter")
		FilterRegistrationBean<SaveBeforeCommitFilter> saveBeforeCommitFilter(SessionProperties properties) {
			return register(new SaveBeforeCommitFilter(), afterSpringSession(properties), DispatcherType.ASYNC,
					DispatcherType.ERROR);
		}

		@Bean("submarine.mockSessionFilter")
		@ConditionalOnClass(name = "org.springframework.test.web.servlet.MockMvc")
		FilterRegistrationBean<MockSessionFilter> mockSessionFilter(SessionProperties properties,
				ClusterSessionRepository repository, BeanFactory beans) {
			return register(new MockSessionFilter(repository, beans), afterSpringSession(properties),
					DispatcherType.ASYNC);
		}

		private static int afterSpringSession(SessionProperties properties) {
			return Math.min(properties.getServlet().getFilterOrder(), Ordered.LOWEST_PRECEDENCE - 1) + 1;
		}

		/** Registers a filter for requests, and for the given further dispatches. */
		private static <F extends Filter> FilterRegistrationBean<F> register(F filter, int order,
				DispatcherType... dispatches) {
			FilterRegistrationBean<F> registration = new FilterRegistrationBean<>(filter);
			registration.setDispatcherTypes(DispatcherType.REQUEST, dispatches);
			registration.setOrder(order);
			return registration;
		}

		/** Spring Boot ignores the order on the factory method of an initializer. */
		@Order(Ordered.HIGHEST_PRECEDENCE)
		record FirstInitializer(ServletContextSettings settings) implements ServletContextInitializer {

			@Override
			public void onStartup(ServletContext context) {
				this.settings.rememberDefaults(context);
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(name = AuthorizationAccessRecorder.CODE_REQUEST)
		static final class AuthorizationServerConfiguration {

			@Bean("submarine.authorizationAccessRecorder")
			AuthorizationAccessRecorder authorizationAccessRecorder() {
				return new AuthorizationAccessRecorder();
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(name = { "org.springframework.web.socket.WebSocketHandler",
				"org.springframework.web.servlet.HandlerMapping" })
		static final class WebSocketConfiguration {

			@Bean("submarine.sessionSockets")
			SessionSockets sessionSockets(SessionStore store) {
				return new SessionSockets(store, Scheduler.SYSTEM);
			}

			@Bean("submarine.sessionSocketsPostProcessor")
			static SessionSocketsPostProcessor sessionSocketsPostProcessor(ObjectProvider<SessionSockets> sockets) {
				return new SessionSocketsPostProcessor(sockets);
			}

		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterBinder.class)
	static final class MetricsConfiguration {

		@Bean("submarine.sessionMeters")
		MeterBinder sessionMeters(ObjectProvider<SessionStore> stores, Cluster cluster) {
			return (registry) -> stores.ifAvailable((store) -> {
				Meters meters = new Meters(registry, Tags.of("cluster", cluster.name()));
				meters.count("http.sessions.unreadable",
						"Reads of an HTTP session or attribute that could not be deserialized", store::unreadable);
				meters.count("http.sessions.failures", "Operations on HTTP sessions that failed because of the cluster",
						store::failures);
			});
		}

	}

}

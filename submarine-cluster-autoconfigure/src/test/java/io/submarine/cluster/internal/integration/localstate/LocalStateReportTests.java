package io.submarine.cluster.internal.integration.localstate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.github.bucket4j.Bucket;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.integration.scheduling.ScheduledJobsRegistrar;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.testing.Instances;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.mock.web.MockServletContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.security.web.server.MatcherSecurityWebFilterChain;
import org.springframework.security.web.server.context.NoOpServerSecurityContextRepository;
import org.springframework.security.web.server.context.ReactorContextWebFilter;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatchers;
import org.springframework.stereotype.Component;
import org.springframework.web.server.session.DefaultWebSessionManager;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The compatibility tests cover the checks that need further libraries. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class LocalStateReportTests {

	private static final String SHOP = "spring.application.name=shop";

	private static final String WARNING = "is still local to each instance";

	@RegisterExtension
	final Instances instances = new Instances(LocalStateAutoConfiguration.class, ScheduledJobsRegistrar.class);

	@Test
	void secondInstanceOfTheSameApplicationCausesOneWarning(CapturedOutput log) {
		ConfigurableApplicationContext first = this.instances.start(Shop.class, SHOP,
				"submarine.cluster.caches=listed");
		this.instances.start(Shop.class, "spring.application.name=billing");
		deliverMembers(first, 2);
		assertThat(first.getBean(LocalStateReport.class).findings()).isEmpty();
		assertThat(awaitIds(this.instances.start(Object.class, SHOP))).isEmpty();
		assertThat(awaitIds(first)).containsExactly("scheduled:shop.local", "cache:prices", "rate-limiter:bucket");
		assertThat(this.instances.start(Shop.class, SHOP, "submarine.cluster.local-state.enabled=false")
			.getBeansOfType(LocalStateReport.class)).isEmpty();
		deliverMembers(first, 4);
		assertThat(log).containsOnlyOnce(WARNING)
			.contains("[cache:prices]", "submarine.cluster.caches", "may be incomplete");
		assertThat(first.getBean(CacheManager.class).getCacheNames()).isEmpty();
		assertThat(first.getBeanFactory().containsSingleton("unused")).isFalse();
	}

	@Test
	void instanceThatJoinsRunningInstancesReportsTheTasksOfItsSchedulingConfigurer() {
		this.instances.start(Object.class, SHOP);
		this.instances.start(Object.class, SHOP);
		assertThat(awaitIds(this.instances.start(Reminders.class, SHOP))).containsExactly("scheduled-task:reminders");
	}

	@Test
	void findingsOfOneKindShareOneMessage(CapturedOutput log) {
		LocalStateReport.log("shop",
				List.of(new Finding("cache:a", "It is stale.", "Share it."),
						new Finding("cache:b", "It is stale.", "Share it."),
						new Finding("quartz", "It runs twice.", "Cluster it.")));
		assertThat(log).containsOnlyOnce("Share it.")
			.contains("[cache:a] [cache:b] It is stale.")
			.containsPattern("WARN .*quartz. It runs twice");
	}

	@Test
	void findingsCanBeIgnoredByIdOrByKind(CapturedOutput log) {
		this.instances.start(Object.class, SHOP);
		assertThat(awaitIds(this.instances.start(Shop.class, SHOP,
				"submarine.cluster.local-state.ignore=scheduled,cache:prices,rate-limiter,quarz")))
			.containsExactly("cache:listed");
		assertThat(log).contains("unknown IDs [quarz]");
	}

	@Test
	void onlyCachesInMemoryAreReported() {
		NoOpCacheManager disabled = new NoOpCacheManager();
		disabled.getCache("disabled");
		assertThat(inspect(disabled, new ConcurrentMapCacheManager("a"), new CaffeineCacheManager("b")))
			.containsExactly("cache:a", "cache:b");
	}

	@Test
	void reactiveSessionsAreReportedUnlessSecurityIsStateless() {
		assertThat(inspect(new DefaultWebSessionManager())).containsExactly("http-sessions");
		assertThat(inspect(new DefaultWebSessionManager(),
				new MatcherSecurityWebFilterChain(ServerWebExchangeMatchers.anyExchange(),
						List.of(new ReactorContextWebFilter(NoOpServerSecurityContextRepository.getInstance())))))
			.isEmpty();
	}

	@Test
	void failedCheckIsReportedAndDoesNotHideOtherFindings() {
		CacheManager broken = new NoOpCacheManager() {
			@Override
			public Collection<String> getCacheNames() {
				throw new IllegalStateException("unavailable");
			}
		};
		assertThat(inspect(broken, new DefaultWebSessionManager())).containsExactly("http-sessions", "cache");
	}

	@Test
	void sessionsInTheClusterAreRecommendedInBothModes() {
		assertThat(List.of(sessionRemedy(new MockServletContext(), "database:shop"),
				sessionRemedy(new MockServletContext(), "10.0.0.1:6060"),
				sessionRemedy(new DefaultWebSessionManager(), "database:shop")))
			.allSatisfy((remedy) -> assertThat(remedy).contains("spring-boot-session").doesNotContain("jdbc"));
	}

	private static String sessionRemedy(Object web, String address) {
		DefaultListableBeanFactory factory = new DefaultListableBeanFactory();
		factory.registerSingleton("web", web);
		factory.registerSingleton("environment", new MockEnvironment().withProperty("submarine.server.addr", address));
		return new LocalStateReport(factory, null, Set.of(), Set.of()).inspect().get(0).remedy();
	}

	@Test
	void documentationListsEveryLocalStateCheck() throws IOException {
		assertThat(Files.readString(Path.of("../docs/local-state.md")))
			.contains(Checks.all(Set.of()).stream().map((check) -> "**`" + check.id()).toList());
	}

	/**
	 * Delivers the events synchronously, so that a test can assert that they have no
	 * effect.
	 */
	private static void deliverMembers(ConfigurableApplicationContext context, int count) {
		await().until(context.getBean(Cluster.class).members()::list, (members) -> members.size() == count)
			.forEach((member) -> context.publishEvent(new MemberEvent(MemberEvent.Kind.JOINED, member, 1)));
	}

	private static List<String> awaitIds(ConfigurableApplicationContext context) {
		return await().until(context.getBean(LocalStateReport.class)::findings, Optional::isPresent)
			.orElseThrow()
			.stream()
			.map(Finding::id)
			.toList();
	}

	private static List<String> inspect(Object... beans) {
		DefaultListableBeanFactory factory = new DefaultListableBeanFactory();
		Stream.of(beans).forEach((bean) -> factory.registerSingleton(bean.getClass().getName(), bean));
		return new LocalStateReport(factory, null, Set.of(), Set.of()).inspect().stream().map(Finding::id).toList();
	}

	@Component("reminders")
	@EnableScheduling
	static class Reminders implements SchedulingConfigurer {

		private final AtomicInteger members = new AtomicInteger();

		@EventListener(MemberEvent.class)
		void count() {
			this.members.incrementAndGet();
		}

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			// By the third event, the report has handled the second member.
			await().until(() -> this.members.get() >= 3);
			registrar.addCronTask(() -> {
			}, "@yearly");
		}

	}

	@Component("shop")
	@EnableCaching
	@EnableScheduling
	static class Shop {

		@Bean
		static CacheManager cacheManager() {
			return new CaffeineCacheManager();
		}

		@Bean
		static Bucket bucket() {
			return Bucket.builder().addLimit((limit) -> limit.capacity(1).refillGreedy(1, Duration.ofHours(1))).build();
		}

		@Bean
		@Lazy
		static DefaultWebSessionManager unused() {
			return new DefaultWebSessionManager();
		}

		@Bean
		static ThreadPoolTaskScheduler taskScheduler() {
			return new ThreadPoolTaskScheduler();
		}

		@Cacheable({ "prices", "listed" })
		public int price() {
			return 1;
		}

		@Scheduled(cron = "@yearly")
		void local() {
		}

		@Scheduled(cron = "@yearly", scheduler = "${scheduler:clusterScheduler}")
		void job() {
		}

		@Scheduled(cron = "${cron:-}")
		void disabled() {
		}

		@Scheduled(cron = "@yearly")
		@SchedulerLock(name = "locked")
		void locked() {
		}

	}

}

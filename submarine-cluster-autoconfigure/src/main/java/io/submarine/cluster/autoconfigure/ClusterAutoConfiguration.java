package io.submarine.cluster.autoconfigure;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.setup.ClusterCloser;
import io.submarine.cluster.internal.setup.DetectedInitializers;
import io.submarine.cluster.internal.workbench.LockingInterpreterStarter;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.topic.ClusterTopics;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.PlacementStrategy;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration for the clusters that this application instance belongs to.
 * <p>
 * The {@code submarine.server.addr} property configures the {@code submarine-server}
 * cluster. If the property contains a server list, an instance that has one of the listed
 * addresses is a server, and all other instances are clients. If the property contains
 * {@code database:} followed by a name, the application's database (see
 * {@link ClusterDataSource}) stores the cluster's log, and every instance appends to that
 * log and applies it. The {@code workbench.server.addr} property configures the
 * {@code workbench-server} cluster in the same way. If neither property is set, an
 * application that runs from a jar or on a cloud platform uses database mode with its own
 * name, or fails to start if it has no name or no suitable database. In development and
 * in tests, it runs {@code submarine-server} as a single-instance cluster.
 * <p>
 * Each cluster is exposed as a {@link Cluster} bean. The components of the primary
 * cluster, such as its {@link ClusterLocks}, are also exposed as beans. If the instance
 * belongs to both clusters, {@code submarine-server} is the primary cluster, and the
 * other cluster is available as the bean named {@code workbenchCluster}. All other bean
 * names contain a dot so that they do not clash with the names of application beans.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnCluster
@Import(ClusterPropertiesConfiguration.class)
public final class ClusterAutoConfiguration {

	private static final String SUBMARINE = "submarine.cluster";

	private static final String WORKBENCH = "workbenchCluster";

	/**
	 * Lifecycle phase of the cluster event listeners. The listeners start after the task
	 * executors, which they may use, and before the web server, so that no HTTP request
	 * is handled before the listeners receive events.
	 */
	private static final int LISTENERS_PHASE = SmartLifecycle.DEFAULT_PHASE - 3072;

	ClusterAutoConfiguration() {
	}

	@Bean(SUBMARINE)
	@Primary
	@ConditionalOnCluster(ClusterName.SUBMARINE)
	@ConditionalOnMissingBean(Cluster.class)
	ClusterInstance submarineCluster(ClusterFactory factory) {
		return factory.create(ClusterName.SUBMARINE);
	}

	@Bean(WORKBENCH)
	@ConditionalOnCluster(ClusterName.WORKBENCH)
	@ConditionalOnMissingBean(name = WORKBENCH)
	ClusterInstance workbenchCluster(ClusterFactory factory) {
		return factory.create(ClusterName.WORKBENCH);
	}

	@Bean("submarine.clusterMetadataTemplate")
	@ConditionalOnMissingBean(ClusterMetadataOperations.class)
	ClusterMetadataTemplate clusterMetadataTemplate(Cluster cluster) {
		return cluster.metadata();
	}

	@Bean("submarine.clusterLocks")
	@ConditionalOnMissingBean
	ClusterLocks clusterLocks(Cluster cluster) {
		return cluster.locks();
	}

	@Bean("submarine.clusterEventPublisher")
	@ConditionalOnMissingBean
	ClusterEventPublisher clusterEventPublisher(Cluster cluster) {
		return cluster.events();
	}

	@Bean("submarine.clusterTopics")
	@ConditionalOnMissingBean
	ClusterTopics clusterTopics(Cluster cluster) {
		return cluster.topics();
	}

	@Bean("submarine.clusterJobs")
	@ConditionalOnMissingBean
	ClusterJobs clusterJobs(Cluster cluster) {
		return cluster.jobs();
	}

	@Bean("submarine.clusterTasks")
	@ConditionalOnMissingBean
	ClusterTasks clusterTasks(Cluster cluster) {
		return cluster.tasks();
	}

	@Bean("submarine.clusterWorkflows")
	@ConditionalOnMissingBean
	ClusterWorkflows clusterWorkflows(Cluster cluster) {
		return cluster.workflows();
	}

	@Bean("submarine.clusterMembers")
	@ConditionalOnMissingBean
	ClusterMembers clusterMembers(Cluster cluster) {
		return cluster.members();
	}

	@Bean(ClusterCloser.SERVER)
	@ConditionalOnCluster(server = true)
	@ConditionalOnMissingBean
	@Nullable ClusterServer clusterServer(Cluster cluster) {
		return cluster.server().orElse(null);
	}

	@Lazy
	@Bean("submarine.interpreterStarter")
	@Primary
	@ConditionalOnBean(ClusterInstance.class)
	@ConditionalOnMissingBean
	InterpreterStarter interpreterStarter(ClusterInstance cluster, ObjectProvider<PlacementStrategy> strategy) {
		return new LockingInterpreterStarter(cluster.members(), cluster.locks(), cluster.metadata(),
				strategy.getIfAvailable(PlacementStrategy::leastProcesses));
	}

	@Bean("submarine.clusterFactory")
	ClusterFactory clusterFactory(ConfigurableApplicationContext context, ClusterCloser closer,
			ClusterEventListeners listeners) {
		return new ClusterFactory(context, closer, listeners);
	}

	@Bean("submarine.applicationAvailability")
	@ConditionalOnMissingBean(ApplicationAvailability.class)
	ClusterAvailability applicationAvailability(ObjectProvider<ClusterInstance> clusters) {
		return new ClusterAvailability(() -> clusters.stream().allMatch(ClusterInstance::isReady));
	}

	@Bean("submarine.clusterLifecycle")
	ClusterLifecycle clusterLifecycle(ListableBeanFactory beans, ConfigurableApplicationContext context,
			ClusterFactory factory) {
		return new ClusterLifecycle(ClusterLifecycle.FIRST, beans, factory::start, (cluster) -> {
			if (context.isClosed()) {
				cluster.prepareToClose();
			}
			else {
				cluster.stop();
			}
			return CompletableFuture.completedFuture(null);
		});
	}

	@Bean("submarine.runningJobs")
	ClusterLifecycle runningJobs(ListableBeanFactory beans) {
		return new ClusterLifecycle(ClusterLifecycle.SCHEDULERS, beans, (cluster) -> {
		}, ClusterInstance::runsEnded);
	}

	@Bean("submarine.unfinishedJobs")
	ClusterLifecycle unfinishedJobs(ListableBeanFactory beans) {
		// This phase follows the wait for the jobs, and precedes the stop of the
		// components that they use.
		return new ClusterLifecycle(ClusterLifecycle.SCHEDULERS - 1, beans, (cluster) -> {
		}, ClusterInstance::abandonRuns);
	}

	@Bean("submarine.clusterRegistration")
	ClusterLifecycle clusterRegistration(ListableBeanFactory beans) {
		// Only a SpringApplication calls application runners and then publishes an
		// ApplicationReadyEvent. We detect it by its ApplicationArguments bean. A
		// SpringApplication that created a parent context is ignored, because the events
		// of a parent do not reach this context.
		boolean announcesReadiness = beans.getBeanNamesForType(ApplicationArguments.class, false, false).length > 0;
		return new ClusterLifecycle(ClusterLifecycle.LAST, beans, (cluster) -> {
			cluster.join();
			if (!announcesReadiness) {
				cluster.applicationReady();
			}
		}, ClusterInstance::leave);
	}

	@Bean("submarine.clusterReadiness")
	ApplicationListener<ApplicationReadyEvent> clusterReadiness(ObjectProvider<ClusterFactory> factory) {
		return new ApplicationListener<>() {

			@Override
			public void onApplicationEvent(ApplicationReadyEvent event) {
				factory.getObject().applicationReady();
			}

		};
	}

	@Bean("submarine.clusterEventListenerRegistry")
	static ClusterEventListeners clusterEventListenerRegistry() {
		return new ClusterEventListeners(LISTENERS_PHASE);
	}

	/**
	 * Excludes cluster event listeners and {@link LeaderElection} beans from lazy
	 * initialization. Typically no other bean depends on them, so lazy listeners would
	 * never receive events and lazy elections would never be joined.
	 */
	@Bean("submarine.clusterEventListenerExcludeFilter")
	static LazyInitializationExcludeFilter clusterEventListenerExcludeFilter() {
		return (name, definition, type) -> ClusterEventListeners.isListener(type)
				|| LeaderElection.class.isAssignableFrom(type);
	}

	@Bean("submarine.isolatingListenerFactory")
	static IsolatingListenerFactory isolatingListenerFactory() {
		return new IsolatingListenerFactory();
	}

	@Bean("submarine.databaseInitializers")
	static DetectedInitializers databaseInitializers(ConfigurableListableBeanFactory beans, Environment environment) {
		return new DetectedInitializers(beans, environment);
	}

	@Bean(ClusterCloser.NAME)
	static ClusterCloser clusterCloser() {
		return new ClusterCloser();
	}

}

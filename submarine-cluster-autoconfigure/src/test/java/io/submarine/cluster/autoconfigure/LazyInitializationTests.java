package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that an instance behaves the same with {@code spring.main.lazy-initialization}
 * enabled.
 */
@Tag("server")
class LazyInitializationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	Path directory;

	@Test
	void instanceJoinsTheClusterEvenIfNoClusterBeanIsRequested() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory)
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.withBean(Joined.class)
			.run((context) -> {
				await().atMost(TIMEOUT).until(() -> Joined.SEEN.get());
				await().atMost(TIMEOUT).until(() -> context.getBean(Cluster.class).self().isPresent());
				assertThat(context.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.AVAILABLE);
				ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
				metadata.put("k", "v");
				assertThat(metadata.get("k", String.class)).contains("v");
			});
	}

	static class Joined {

		static final AtomicBoolean SEEN = new AtomicBoolean();

		@EventListener
		void on(MemberEvent event) {
			SEEN.set(event.kind() == MemberEvent.Kind.JOINED);
		}

	}

}

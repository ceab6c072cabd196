package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.test.TestHooks;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.awaitMember;
import static io.submarine.cluster.autoconfigure.EventMembers.client;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class ShutdownTests {

	@TempDir
	Path directory;

	@Test
	void memberShutsDownOnlyIfRemoteShutdownIsAllowedAndTheRequestIsAddressedToIt(CapturedOutput log) {
		int port = FreePorts.next();
		server(this.directory, port).run((server) -> {
			ClusterEventPublisher publisher = server.getBean(ClusterEventPublisher.class);
			client(port, "kept").withUserConfiguration(Shutdowns.class, Recorded.class)
				.run((kept) -> client(port, "ending").withPropertyValues("submarine.cluster.events.allow-shutdown=true")
					.withUserConfiguration(Recorded.class)
					.run((ending) -> {
						awaitMember(kept);
						awaitMember(ending);
						publisher.publish(new ShutdownRequest("all"));
						publisher.send("kept", new ShutdownRequest("not allowed"));
						publisher.send("ending", new ShutdownRequest("enough"));
						await().until(() -> kept.getBean(Shutdowns.class).seen.size() == 2);
						await().until(() -> !Recorded.ended.isEmpty());
						assertThat(Recorded.ended).containsExactly("ending 0");
						assertThat(log)
							.contains("at the request of member '127.0.0.1:%s'. Reason: enough".formatted(port));
					}));
		});
	}

	static class Recorded {

		static final List<String> ended = new CopyOnWriteArrayList<>();

		@Bean
		TestHooks testHooks(ConfigurableApplicationContext context) {
			String member = context.getEnvironment().getRequiredProperty("submarine.interpreter.group-id");
			return new TestHooks() {

				@Override
				public void exit(int code) {
					ended.add(member + " " + code);
				}

			};
		}

	}

	static class Shutdowns {

		final List<ShutdownRequest> seen = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void on(ShutdownRequest request) {
			this.seen.add(request);
		}

	}

	@Test
	void shutdownRequestClosesTheContextAndExitsWithCodeZero() {
		int port = FreePorts.next();
		List<Integer> codes = new CopyOnWriteArrayList<>();
		server(this.directory, port).run((server) -> {
			client(port, "ending").withPropertyValues("submarine.cluster.events.allow-shutdown=true").run((ending) -> {
				awaitMember(ending);
				ProcessShutdown shutdown = new ProcessShutdown(ending.getSourceApplicationContext(), codes::add);
				shutdown.shutDown(new ClusterEvent<>("1", ShutdownRequest.TYPE, "other", "ending", 1, Instant.EPOCH,
						new ShutdownRequest("enough")));
				await().until(() -> codes.equals(List.of(0)));
				assertThat(ending.getSourceApplicationContext().isActive()).isFalse();
			});
			ClusterMembers members = server.getBean(ClusterMembers.class);
			await().until(() -> members.find("ending").isEmpty());
		});
	}

}

package io.submarine.cluster.workbench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.Registrations;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.workbench.LockingInterpreterStarter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class InterpreterStarterTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final Duration SHORT = Duration.ofMillis(50);

	private final StateMachineClient client = new StateMachineClient();

	private final Registrations registrations = new Registrations(this.client);

	private final FeedClusterMembers directory = new FeedClusterMembers(this.client, () -> "a:1", SHORT, LONG);

	private final long lease = this.registrations.joinServer("a:1");

	private final TicketLocks locks = new TicketLocks(this.client, () -> "a:1", LONG, LONG, (event) -> {
	});

	private final InterpreterStarter starter = new LockingInterpreterStarter(this.directory, this.locks,
			MetadataTemplates.of(this.client), PlacementStrategy.leastProcesses());

	private final List<String> launchedAt = new ArrayList<>();

	@BeforeEach
	void start() {
		this.registrations.joinServer("b:1");
		this.directory.start();
		assertThat(this.directory.await("b:1", LONG)).isPresent();
	}

	@AfterEach
	void stop() {
		this.directory.stop();
		this.client.stop();
	}

	private void register(InterpreterStart start) {
		this.launchedAt.add(start.server());

		this.registrations.join(MemberKeys.CLIENTS + start.groupId(), """
				{"INTP_SERVER":"%s","INTP_START_ID":"%s"}""".formatted(start.server(), start.id()));
	}

	@Test
	void interpreterIsStartedOnTheServerWithTheFewestProcesses() {
		assertThat(this.starter.start("g1", LONG, this::register)).isPresent();
		assertThat(this.starter.start("g2", LONG, this::register)).map(ClusterMember::id).contains("g2");
		this.starter.start("about-to-start", LONG, (start) -> {
			this.starter.start("g3", LONG, this::register);
			assertThat(this.launchedAt).containsExactly("a:1", "b:1", "b:1");
			assertThat(this.starter.loads()).extracting(ServerLoad::running).containsExactly(1, 2);
			assertThat(this.starter.loads()).extracting(ServerLoad::starting).containsExactly(1, 0);
			register(start);
		});
	}

	@Test
	void nextServerIsTriedWhenTheLaunchFailsOnTheFirstServer() {
		Optional<ClusterMember> result = this.starter.start("g", LONG, (start) -> {
			if (start.server().equals("a:1")) {
				this.launchedAt.add(start.server());
				throw new IOException("no room");
			}
			register(start);
		});
		assertThat(result).isPresent();
		assertThat(this.launchedAt).containsExactly("a:1", "b:1");
	}

	@Test
	void nextServerIsTriedWhenTheProcessDoesNotRegisterInTime() {
		List<InterpreterStart> late = new ArrayList<>();
		Optional<ClusterMember> result = this.starter.start("g", Duration.ofSeconds(1), (start) -> {
			if (start.server().equals("a:1")) {
				late.add(start);
			}
			else {
				assertThat(this.client.state().get(late.get(0).id())).isNull();
				assertThat(start.token()).isGreaterThan(late.get(0).token());
				register(start);
			}
		});
		assertThat(result).isPresent();
		assertThat(this.launchedAt).containsExactly("b:1");
	}

	@Test
	void startSucceedsWhenTheProcessRegistersAlthoughTheLastLaunchAttemptThrows() {
		assertThat(this.starter.start("g", LONG, (start) -> {
			if (start.server().equals("b:1")) {
				register(start);
			}
			throw new IOException("no answer");
		})).isPresent();
	}

	@Test
	void startFailsAndReleasesTheLockWhenTheLaunchFailsOnEveryServer() {
		assertThatNotApplied(Reason.SERVER_UNAVAILABLE).isThrownBy(() -> this.starter.start("g", LONG, (start) -> {
			throw new IOException("no room at " + start.server());
		}))
			.withMessageContaining("failed on 2 servers")
			.withMessageContaining("no room at b:1")
			.satisfies((failure) -> {
				assertThat(failure.getCause()).hasMessage("no room at b:1");
				assertThat(failure.getSuppressed()[0]).hasMessage("no room at a:1");
			});
		assertThat(this.starter.starts()).isEmpty();
	}

	@Test
	void interpreterThatIsAlreadyRunningOrStartingIsNotLaunchedAgain() {
		long running = this.registrations.joinInterpreter("running");
		assertThat(this.starter.start("running", LONG, this::register)).map(ClusterMember::incarnation)
			.contains(running);
		this.starter.start("g", LONG, (start) -> {
			assertThat(this.starter.start("g", LONG, this::register)).isEmpty();
			assertThat(this.starter.starts()).containsExactly(start);
			register(start);
		});
		assertThat(this.launchedAt).hasSize(1);
	}

	@Test
	void interpreterIsNotStartedOnAServerThatIsSuspectedToBeDown() {
		this.registrations.report(MemberKeys.SERVERS + "a:1", this.lease, MemberState.MEMBER_STATE_SUSPECT, "{}");
		await().until(() -> this.starter.loads().size() == 1);
		this.starter.start("g", LONG, this::register);
		assertThat(this.launchedAt).containsExactly("b:1");
	}

}

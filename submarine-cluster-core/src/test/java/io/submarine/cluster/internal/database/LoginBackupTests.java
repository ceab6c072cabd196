package io.submarine.cluster.internal.database;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.submarine.cluster.internal.database.SavedSessions.Term;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that a marked backup never contains a login that has ended. */
class LoginBackupTests {

	private static final Term TERM = new Term(1, 2);

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final RandomGenerator random = this.clock.newRandom();

	private final InMemoryRegistry tables = new InMemoryRegistry();

	private InMemoryRegistry.Link link = (operation, statement) -> statement.apply(this.tables);

	private final SavedSessions sessions = new SavedSessions(
			InMemoryRegistry.through((operation, statement) -> this.link.execute(operation, statement)), this.random);

	private boolean settled = true;

	private final LoginBackup backup = new LoginBackup(this.sessions, () -> this.settled ? snapshot() : null, 1 << 20,
			this.clock);

	private final Map<LogPosition, ClusterState> uploaded = new HashMap<>();

	private Runnable duringUpload = () -> {
	};

	private ClusterState state = ClusterState.empty("test", DefaultLimits.limits()).restored(1, 1_000);

	private long index;

	@BeforeEach
	void logIn() {
		this.tables.insertCluster(new ClusterRow(1, 1, 30_000, 6_000, 0, LogPosition.NONE, 0, "secret"));
		poll(this.sessions, TERM);
		for (String user : List.of("ann", "bob")) {
			apply(Command.newBuilder()
				.setPut(Put.newBuilder().setKey(key(user)).setQuota(Quota.SESSIONS).setTtlMillis(3_600_000)));
		}
	}

	@Test
	void loginsAreUploadedOnceAndPollsKeepTheMark() {
		AtomicInteger uploads = new AtomicInteger();
		this.duringUpload = () -> {
			uploads.incrementAndGet();
			poll(this.sessions, TERM);
		};
		for (int i = 0; i < 5; i++) {
			step();
			poll(this.sessions, TERM);
			assertThat(savedUsers()).containsExactly("ann", "bob");
		}
		assertThat(uploads).hasValue(1);
	}

	@Test
	void requestsThatKeepChangingLoginsAreNotDelayed() {
		for (int i = 0; i < 5; i++) {
			assertThat(this.sessions.requestChange(TERM)).isTrue();
			step();
		}
		assertThat(this.uploaded).isEmpty();
	}

	@Test
	void logoutRemovesTheMarkUntilTheRemainingLoginsAreSaved() {
		step();
		logOut("ann");
		assertThat(savedUsers()).isEmpty();
		step();
		step();
		assertThat(savedUsers()).containsExactly("bob");
	}

	@Test
	void backupIsNotMarkedIfAUserLogsOutDuringTheUpload() {
		this.duringUpload = () -> logOut("ann");
		step();
		assertThat(this.uploaded).hasSize(1);
		assertThat(savedUsers()).isEmpty();
	}

	@Test
	void backupWaitsForALogoutThatWasAcceptedBeforeTheFreeze() {
		assertThat(this.sessions.freeze(TERM)).isTrue();
		this.settled = false;
		step();
		apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey(key("ann"))));
		this.settled = true;
		step();
		assertThat(savedUsers()).containsExactly("bob");
	}

	@Test
	void markThatTheDatabaseDelaysCannotFollowALogout() {
		List<Function<Registry, Object>> delayed = new ArrayList<>();
		this.link = (operation, statement) -> {
			if (operation.equals("replaceCluster") && delayed.isEmpty()) {
				delayed.add(statement);
				throw new RegistryException("Read timed out", null);
			}
			return statement.apply(this.tables);
		};
		step();
		logOut("ann");
		assertThat(delayed.get(0).apply(this.tables)).isEqualTo(false);
	}

	@Test
	void backupIsNotMarkedIfASuccessorIsPromotedDuringTheUpload() {
		this.duringUpload = () -> this.settled = false;
		step();
		assertThat(this.uploaded).hasSize(1);
		assertThat(savedUsers()).isEmpty();
	}

	@Test
	void formerLeaderThatIsElectedAgainRemovesTheMarkBeforeItChangesALogin() {
		SavedSessions other = new SavedSessions(this.tables, this.random);
		poll(other, new Term(1, 1));
		step();
		Term later = new Term(1, 3);
		assertThat(other.requestChange(later)).isFalse();
		poll(other, later);
		assertThat(other.requestChange(later)).isTrue();
		assertThat(savedUsers()).isEmpty();
	}

	@Test
	void requestToAFormerLeaderDoesNotKeepThePollerBusy() {
		assertThat(this.sessions.requestChange(new Term(1, 3))).isFalse();
		assertThat(this.sessions.isChangePending()).isTrue();
		poll(this.sessions, Term.NONE);
		assertThat(this.sessions.isChangePending()).isFalse();
	}

	private void step() {
		this.clock.advance(Duration.ofSeconds(1));
		this.backup.storeIfDue(snapshot(), (position, logins) -> {
			this.uploaded.put(position, logins);
			this.duringUpload.run();
		});
	}

	private void poll(SavedSessions process, Term term) {
		process.afterRenewal(term, this.tables.readCluster());
	}

	private void logOut(String user) {
		assertThat(this.sessions.requestChange(TERM)).as("accepted without the database").isFalse();
		poll(this.sessions, TERM);
		assertThat(this.sessions.requestChange(TERM)).isTrue();
		apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey(key(user))));
	}

	private List<String> savedUsers() {
		LogPosition mark = this.tables.readCluster().sessionsAt();
		return Stream.of("ann", "bob")
			.filter((user) -> mark.exists() && this.uploaded.get(mark).get(key(user)) != null)
			.toList();
	}

	private DatabaseHost.Snapshot snapshot() {
		return new DatabaseHost.Snapshot(new LogPosition(TERM.dataSet(), TERM.number(), this.index), this.state);
	}

	private void apply(Command.Builder command) {
		this.state = ClusterStateMachine
			.apply(this.state, CommandBatch.newBuilder().addCommands(command.setReservedKeys(true).setOwner(1)).build())
			.state();
		this.index++;
	}

	private static String key(String user) {
		return Keys.HTTP_SESSIONS + "shop/" + user;
	}

}

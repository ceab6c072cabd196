package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client of three servers asks the leader and one follower at the same time. Each test
 * starts with a client that has found a follower.
 */
class ShortReadTests {

	private static final Query GET = Query.newBuilder().setGet(Get.newBuilder().setKey("k")).build();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "m", this.servers.addresses()), this.servers, null, this.time);

	/** The requests for reads, each as "term", "short" or "ordinary". */
	private final List<String> sent = new ArrayList<>();

	private Function<ScriptedServer, Fault> termQueries = (server) -> Fault.NONE;

	private ScriptedServer follower;

	@BeforeEach
	void start() {
		this.servers.inline = true;
		this.servers.script(this::record);
		this.client.start();
		this.time.advance(Duration.ofMillis(100));
		assertThat(findsFollower()).isTrue();
	}

	@AfterEach
	void stop() {
		this.servers.close();
	}

	private Fault record(ScriptedServer server, CallRequest request) {
		if (request.hasTermQuery()) {
			this.sent.add("term");
			this.follower = server;
			return this.termQueries.apply(server);
		}
		if (request.hasQuery()) {
			this.sent.add(request.getAsksFollower() ? "short" : "ordinary");
		}
		return Fault.NONE;
	}

	@Test
	void readTakesOneRequestToTheLeaderAndOneToAFollower() {
		assertThat(read()).isCompleted();
		assertThat(this.sent).containsExactly("short", "term");
		assertThat(this.follower).isNotSameAs(this.servers.leader());
	}

	@Test
	void readsShareOnlyARequestThatIsSentAfterTheyHaveBegun() {
		this.termQueries = (server) -> Fault.ANSWER_HELD;
		CompletableFuture<QueryReply> first = read();
		List<CompletableFuture<QueryReply>> later = Stream.generate(this::read).limit(3).toList();
		assertThat(first).isNotDone();
		deliverTerm();
		assertThat(first).isCompleted();
		assertThat(later).noneMatch(CompletableFuture::isDone);
		deliverTerm();
		assertThat(later).allMatch(CompletableFuture::isDone);
		assertThat(this.sent).containsExactly("short", "term", "short", "short", "short", "term");
	}

	@Test
	void resultIsDiscardedIfTheFollowerHasVotedInALaterTerm() {
		this.follower.votedTerm = this.servers.term() + 1;
		assertThat(read()).isCompleted();
		assertThat(read()).isCompleted();
		assertThat(this.sent).containsExactly("short", "term", "ordinary", "ordinary");
	}

	@Test
	void deadFollowerDelaysNoRead() {
		this.follower.kill();
		assertThat(read()).isCompleted();
		assertThat(this.sent).containsExactly("short", "ordinary");
	}

	@Test
	void frozenFollowerDelaysOnlyThePendingReadsAndIsReplaced() {
		ScriptedServer frozen = this.follower;
		this.termQueries = (server) -> (server == frozen) ? Fault.SILENT : Fault.NONE;
		List<CompletableFuture<QueryReply>> pending = List.of(read(), read());
		this.time.advance(Duration.ofNanos(ShortRead.PATIENCE_NANOS).plusMillis(10));
		assertThat(pending).allSatisfy((read) -> assertThat(read).isCompleted());
		assertThat(findsFollower()).isTrue();
		assertThat(this.follower).isNotSameAs(frozen);
	}

	@Test
	void followerThatRespondsLateIsNotAskedAgain() {
		this.termQueries = (server) -> Fault.ANSWER_HELD;
		CompletableFuture<QueryReply> late = read();
		this.time.advance(Duration.ofNanos(ShortRead.PATIENCE_NANOS + 1));
		deliverTerm();
		assertThat(late).isCompleted();
		this.sent.clear();
		assertThat(read()).isCompleted();
		assertThat(this.sent).containsExactly("ordinary");
	}

	@Test
	void followersThatAreSlowerThanAnOrdinaryReadAreNotUsed() {
		this.termQueries = (server) -> Fault.UNAVAILABLE;
		assertThat(read()).isCompleted();
		this.termQueries = (server) -> Fault.ANSWER_HELD;
		assertThat(findsFollower()).isFalse();
	}

	@Test
	void localReadAsksNoFollower() {
		Query local = GET.toBuilder().setConsistency(Query.Consistency.LOCAL).build();
		assertThat(this.client.query("The read", local, Duration.ofSeconds(5))).isCompleted();
		assertThat(this.sent).containsExactly("ordinary");
	}

	/** Reads until a read is short. None of the reads may have to wait. */
	private boolean findsFollower() {
		this.sent.clear();
		for (int reads = 0; reads < 20 * FollowerTerms.READS_PER_TRIAL && !this.sent.contains("short"); reads++) {
			assertThat(read()).isCompleted();
			this.time.advance(Duration.ofMillis(1));
			while (!this.servers.held.isEmpty()) {
				deliverTerm();
			}
		}
		boolean found = this.sent.contains("short");
		this.sent.clear();
		return found;
	}

	private CompletableFuture<QueryReply> read() {
		return this.client.query("The read", GET, Duration.ofSeconds(5));
	}

	private void deliverTerm() {
		Objects.requireNonNull(this.servers.held.poll()).run();
	}

}

package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests how long reads wait while a server does not respond. */
class ReadRetryTests {

	private static final Query GET = Query.newBuilder().setGet(Get.newBuilder().setKey("k")).build();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "m", this.servers.addresses()), this.servers, null, this.time);

	@BeforeEach
	void start() {
		this.servers.inline = true;
		this.servers.elect(0);
		this.client.start();
		this.time.advance(Duration.ofMillis(100));
		assertThat(read()).isCompleted();
	}

	@AfterEach
	void stop() {
		this.servers.close();
	}

	@Test
	void secondAttemptGoesToAnotherServer() {
		ScriptedServer unreachable = this.servers.leader();
		this.servers.script((server, request) -> (server == unreachable) ? Fault.SILENT : Fault.NONE);
		List<CompletableFuture<QueryReply>> reads = Stream.generate(this::read).limit(6).toList();
		this.time.advance(Duration.ofMillis(700));
		assertThat(reads).allSatisfy((read) -> assertThat(read).isCompleted());
	}

	@Test
	void pendingReadsStartOverWhenANewLeaderIsFound() {
		ScriptedServer frozen = this.servers.leader();
		this.servers
			.script((server, request) -> (server == frozen || (request.hasQuery() && this.servers.leader() == frozen))
					? Fault.SILENT : Fault.NONE);
		List<CompletableFuture<QueryReply>> reads = Stream.generate(this::read).limit(6).toList();
		this.time.advance(Duration.ofSeconds(4));
		assertThat(reads).noneMatch(CompletableFuture::isDone);
		this.servers.elect(1);
		this.time.advance(Duration.ofMillis(1500));
		assertThat(reads).allSatisfy((read) -> assertThat(read).isCompleted());
	}

	@Test
	void scanLeavesAFrozenServerLongBeforeItsTimeout() {
		this.client.scan(ScanRequest.getDefaultInstance(), mock());
		this.time.advance(Duration.ofMillis(1));
		ScriptedServer frozen = scanned().getFirst();
		this.servers.script((server, request) -> (server == frozen) ? Fault.SILENT : Fault.NONE);
		this.time.advance(Duration.ofSeconds(2));
		assertThat(scanned()).hasSize(2);
	}

	private List<ScriptedServer> scanned() {
		return this.servers.addresses().stream().map(this.servers::server).filter((server) -> server.scanned).toList();
	}

	private CompletableFuture<QueryReply> read() {
		return this.client.query("The read", GET, Duration.ofSeconds(30));
	}

}

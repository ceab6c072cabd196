package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.TransactionResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ReadOnlyTransactionTests {

	private final ScriptedServers servers = new ScriptedServers(1);

	private final RoutedClusterClient client = new RoutedClusterClient(
			TestSettings.of("flock", "m", this.servers.addresses()).build(), this.servers, null);

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client)
		.withTimeout(Duration.ofSeconds(30));

	private final Transaction read = Transaction.create().thenGet("a");

	private long revision;

	@BeforeEach
	void fill() {
		this.revision = this.metadata.put("a", 1).modRevision();
	}

	@AfterEach
	void stop() {
		this.servers.script((server, request) -> Fault.NONE);
		this.client.close();
		this.servers.close();
	}

	@Test
	void bothBranchesAndUnmetConditionsNeedNoCommand() {
		TransactionResult met = this.metadata.commit(Transaction.when("a").hasVersion(1).thenGet("a"));
		assertThat(value(met)).isOne();
		assertThat(met.revision()).isEqualTo(this.revision);
		TransactionResult unmet = this.metadata.commit(Transaction.when("a").isAbsent().otherwiseGet("a"));
		assertThat(unmet.succeeded()).isFalse();
		assertThat(value(unmet)).isOne();
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> this.metadata.commit(Transaction.when("a").hasVersion(2).thenGet("a")))
			.withMessageContaining("expected version 2, but found version 1");
		assertThat(this.servers.applied()).noneMatch(Command::hasTransaction);
	}

	@Test
	void writeInTheOtherwiseBranchIsApplied() {
		this.metadata.commit(Transaction.when("a").isAbsent().thenGet("a").otherwisePut("a", 2));
		assertThat(this.metadata.get("a", Integer.class)).contains(2);
	}

	@Test
	void transactionSeesEarlierWritesThatAreStillBeingRetried() {
		for (int round = 2; round < 4; round++) {
			this.servers.script((server, request) -> request.hasCommand() ? Fault.UNAVAILABLE : Fault.NONE);
			CompletableFuture<?> write = (round == 2) ? this.metadata.async().put("a", round)
					: this.metadata.submit("a", round);
			CompletableFuture<TransactionResult> result = this.metadata.async().commit(this.read);
			// The server handles requests in order, so it has answered any earlier query.
			assertThat(this.metadata.get("a", Integer.class)).contains(round - 1);
			assertThat(write).isNotDone();
			this.servers.script((server, request) -> Fault.NONE);
			assertThat(value(result.join())).isEqualTo(round);
		}
		assertThat(this.servers.applied()).noneMatch(
				(command) -> command.getTransaction().getSuccessList().stream().anyMatch((step) -> step.hasGet()));
	}

	@Test
	void waitForAnEarlierWriteEndsWithTheTimeoutOfTheTransaction() {
		this.servers.script((server, request) -> request.hasCommand() ? Fault.SILENT : Fault.NONE);
		CompletableFuture<?> write = this.metadata.async().put("a", 2);
		assertThatNotApplied(Reason.NO_QUORUM)
			.isThrownBy(() -> this.metadata.withTimeout(Duration.ofMillis(20)).commit(this.read));
		assertThat(write).isNotDone();
	}

	@Test
	void resultThatIsTooLargeIsRejectedAsInTheLog() {
		this.metadata.put("large", new byte[60_000]);
		Transaction large = Transaction.create();
		for (int i = 0; i < 200; i++) {
			large.thenGet("large");
		}
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.commit(large))
			.withMessageContaining("exceeds the limit of 8388608 bytes");
		assertThat(this.servers.applied()).noneMatch(Command::hasTransaction);
	}

	@Test
	void serverRejectsAQueryThatWrites() {
		Query.Builder query = Query.newBuilder();
		query.getTransactionBuilder().addSuccessBuilder().setPut(Calls.put("a", "2").getPut());
		assertThat(this.servers.state().query(query.build()).getFailure().getCode())
			.isEqualTo(Failure.Code.UNSUPPORTED);
	}

	private static int value(TransactionResult result) {
		return result.entry("a", Integer.class).map(MetadataEntry::value).orElseThrow();
	}

}

package io.submarine.cluster.metadata;

import java.time.Duration;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.StateMachineServer;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Local reads in the process of a server. */
class LocalReadTests {

	private final StateMachineClient client = new StateMachineClient();

	private final StateMachineServer server = new StateMachineServer(this.client);

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@BeforeEach
	void serve() {
		this.client.serveLocally(this.server);
	}

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void localReadSendsNoRequestAndFailsWhenMaxStalenessIsExceeded() {
		MetadataEntry<Integer> put = this.metadata.put("a", 1);
		this.server.lag(1_500);
		assertThat(this.metadata.getEntry("a", Integer.class, ReadOptions.local())).contains(put);
		assertThat(this.metadata.getEntry("b", Integer.class, ReadOptions.local())).isEmpty();
		assertThat(this.client.queries()).isEmpty();
		assertThat(this.metadata.get("a", Integer.class, ReadOptions.maxStaleness(Duration.ofSeconds(2)))).contains(1);
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.metadata.get("a", Integer.class, ReadOptions.maxStaleness(Duration.ofSeconds(1))))
			.withMessageContaining("1500 ms ago");
	}

	@Test
	void localReadSendsAQueryOnlyWhenTheMinimumRevisionIsNotYetApplied() {
		MetadataEntry<Integer> put = this.metadata.put("a", 1);
		this.metadata.get("a", Integer.class, ReadOptions.notBefore(put.modRevision()));
		assertThat(this.client.queries()).isEmpty();
		this.metadata.get("a", Integer.class, ReadOptions.notBefore(put.modRevision() + 1));
		assertThat(this.client.queries()).singleElement().satisfies((query) -> {
			assertThat(query.getConsistency()).isEqualTo(Query.Consistency.LOCAL);
			assertThat(query.getMinRevision()).isEqualTo(put.modRevision() + 1);
		});
	}

	@Test
	void localReadFailsInsteadOfReturningEmptyWhenTheServerAndClusterAreUnavailable() {
		this.server.refuse(Refusal.newBuilder().setCode(Refusal.Code.UNAVAILABLE).build());
		this.client.failNext(() -> new ReadFailedException("get 'a' failed: quorum lost", null));
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.metadata.get("a", Integer.class, ReadOptions.local()))
			.withMessage("get 'a' failed: quorum lost");
	}

	@Test
	void defaultReadSendsALinearizableQueryEvenOnAServer() {
		this.metadata.get("a", Integer.class);
		assertThat(this.client.queries()).singleElement()
			.satisfies((query) -> assertThat(query.getConsistency()).isEqualTo(Query.Consistency.LINEARIZABLE));
	}

	@Test
	void localReadRejectsAMalformedKey() {
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.get("a//b", Integer.class, ReadOptions.local()))
			.withMessageStartingWith("get 'a//b' was rejected because the key 'a//b' is invalid: ");
	}

}

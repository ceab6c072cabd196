package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class PrefixReaderTests {

	@Test
	void listingDescribesTheNewDataIfTheClusterIsRestoredDuringTheRead() {
		QueryReply tooLarge = QueryReply.newBuilder()
			.setHistory(1)
			.setRevision(27)
			.setList(ListResult.newBuilder().setMore(true))
			.build();
		ClusterState replacement = ClusterState.empty("test", DefaultLimits.limits()).restored(2, 0);
		ClusterClient client = mock(ClusterClient.class);
		given(client.scheduler()).willReturn(new SimulatedScheduler());
		given(client.query(any(), any(), any())).willReturn(CompletableFuture.completedFuture(tooLarge));
		given(client.scan(any(), any())).willAnswer((call) -> {
			StreamReceiver<ScanPage> receiver = call.getArgument(1);
			receiver.onNext(replacement.scan(call.getArgument(0), ""));
			receiver.onEnd();
			return StreamCall.ENDED;
		});
		PrefixReader reader = new PrefixReader(client);
		Query all = Query.newBuilder().setList(ListQuery.getDefaultInstance()).build();
		QueryReply result = reader.read("list", all, Duration.ofSeconds(1)).join();
		assertThat(result.getHistory()).isEqualTo(2);
		assertThat(result.getRevision()).isEqualTo(replacement.revision());
	}

}

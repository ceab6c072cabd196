package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PrefixReaderTests {

	@Test
	void listingDescribesTheNewDataIfTheClusterIsRestoredDuringTheRead() {
		QueryReply tooLarge = QueryReply.newBuilder()
			.setHistory(1)
			.setRevision(27)
			.setList(ListResult.newBuilder().setMore(true))
			.build();
		ClusterState replacement = ClusterState.empty("test", DefaultLimits.limits()).restored(2, 0);
		PrefixReader reader = new PrefixReader(new SimulatedScheduler(),
				(what, query, timeout) -> CompletableFuture.completedFuture(tooLarge), (request, receiver) -> {
					receiver.onNext(replacement.scan(request, ""));
					receiver.onEnd();
					return StreamCall.ENDED;
				});
		Query all = Query.newBuilder().setList(ListQuery.getDefaultInstance()).build();
		QueryReply result = reader.read("list", all, Duration.ofSeconds(1)).join();
		assertThat(result.getHistory()).isEqualTo(2);
		assertThat(result.getRevision()).isEqualTo(replacement.revision());
	}

}

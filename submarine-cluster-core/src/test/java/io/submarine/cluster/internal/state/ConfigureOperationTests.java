package io.submarine.cluster.internal.state;

import java.util.List;
import java.util.stream.LongStream;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.Limits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

class ConfigureOperationTests {

	@Test
	void revisionsStartFromTheClockAtTheSecondFormatLevel() {
		ClusterState state = Commands.applied(level(2), Commands.put("a", "1"), Commands.put("b", "2"));
		assertThat(state.revision()).isEqualTo(1_000_001);
		FeedChunk all = read(state, 1);
		assertThat(all.hasGap()).isFalse();
		assertThat(all.getItemsList()).extracting(FeedItem::getRevision).containsExactly(1_000_000L, 1_000_001L);
	}

	@Test
	void revisionsOfTheFirstFormatLevelSkipAheadOnceAfterAnUpgrade() {
		ClusterState state = Commands.applied(level(1), Commands.put("a", "1"), Commands.put("b", "2"), level(2),
				Commands.put("c", "3"));
		state = ClusterStateMachine
			.apply(state, Commands.batch(Commands.put("d", "4")).toBuilder().setTimeMillis(1_500).build())
			.state();
		assertThat(read(state, 2).getItemsList()).extracting(FeedItem::getRevision)
			.containsExactly(2L, 1_000_000L, 1_000_001L);
		assertThat(LongStream.of(0, 1, 2, 999_999, 1_000_000, 1_000_001).map(state.feed()::countAfter))
			.containsExactly(4L, 3L, 2L, 2L, 1L, 0L);
	}

	private static FeedChunk read(ClusterState state, long from) {
		return state.feed().read(new FeedSelector(FeedRequest.newBuilder().addPrefixes("").build()), from, 10, 10_000);
	}

	private static Command level(int level) {
		return Command.newBuilder().setConfigure(Configure.newBuilder().setHistory(7).setFormatLevel(level)).build();
	}

	@ParameterizedTest
	@MethodSource
	void eachNegativeLimitIsRejected(FieldDescriptor field) throws TextFormat.ParseException {
		Limits limits = TextFormat.parse(field.getName() + ": -1", Limits.class);
		Command command = Command.newBuilder().setConfigure(Configure.newBuilder().setLimits(limits)).build();
		Failure failure = ClusterStateMachine.apply(Commands.applied(), Commands.batch(command))
			.replies()
			.get(0)
			.getFailure();
		assertThat(failure.getCode()).isEqualTo(Failure.Code.INVALID);
		assertThat(failure.getSubject()).isEqualTo(field.getName());
	}

	static List<FieldDescriptor> eachNegativeLimitIsRejected() {
		return Limits.getDescriptor().getFields();
	}

}

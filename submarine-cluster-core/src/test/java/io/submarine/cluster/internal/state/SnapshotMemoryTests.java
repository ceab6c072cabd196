package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskHead;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that reading a snapshot does not double the data in memory. */
class SnapshotMemoryTests {

	@Test
	void verificationRetainsNeitherEntriesNorTasks() throws IOException {
		ClusterState state = state(256, ByteString.copyFrom(new byte[1 << 18]), 1);
		AtomicLong usedAtTheEnd = new AtomicLong();
		InputStream end = new Chunks((number) -> {
			usedAtTheEnd.set(usedHeap());
			return null;
		});
		long before = usedHeap();
		SnapshotReader.verify(new SequenceInputStream(SnapshotWriter.stream(state), end), "test", FormatLevel.NEWEST);
		assertThat(usedAtTheEnd).hasPositiveValue().hasValueLessThan(before + state.snapshotBytes() / 4);
	}

	private static long usedHeap() {
		System.gc();
		return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
	}

	@Test
	void loadedStateSharesUnchangedDataWithTheStateThatItReplaces() throws IOException {
		ClusterState previous = state(1, ByteString.copyFromUtf8("old"), 1);
		ClusterState touched = replace(previous, state(2, ByteString.copyFromUtf8("old"), 2));
		assertThat(touched.get("k0").getValue()).isSameAs(previous.get("k0").getValue());
		assertThat(touched.tasks().get(TaskKeys.of("mail", "0")))
			.isSameAs(previous.tasks().get(TaskKeys.of("mail", "0")));
		assertThat(replace(previous, previous).get("k0")).isSameAs(previous.get("k0"));
		replace(previous, state(1, ByteString.copyFromUtf8("new"), 1));
	}

	private static ClusterState replace(ClusterState previous, ClusterState next) throws IOException {
		ClusterState loaded = SnapshotReader.readReplacing(previous, SnapshotWriter.stream(next), "test",
				FormatLevel.NEWEST);
		assertThat(Snapshots.of(loaded)).isEqualTo(Snapshots.of(next));
		return loaded;
	}

	/** Returns a state whose entries and tasks all refer to one value. */
	private static ClusterState state(int count, ByteString value, long version) {
		Draft draft = new Draft("test");
		draft.tasks = draft.tasks.with(TaskHead.newBuilder().setCounter(count));
		for (int i = 0; i < count; i++) {
			draft.replace("k" + i, null,
					Entry.newBuilder().setKey("k" + i).setVersion(version).setValue(value).build());
			draft.tasks = draft.tasks.with(
					StoredTask.newBuilder().setKey(TaskKeys.of("mail", "" + i)).setSequence(i).setData(value).build());
		}
		return draft.toState();
	}

}

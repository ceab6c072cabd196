package io.submarine.cluster.internal.transport.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.transport.raft.FollowerPacing.Append;

import static org.assertj.core.api.Assertions.assertThat;

class FollowerPacingTests implements FollowerPacing.Sender {

	private static final Duration DELAY = Duration.ofNanos(FollowerPacing.DELAY_NANOS);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final Loop loop = this.time.newLoop("network");

	private final List<Append> sent = new ArrayList<>();

	private final List<Long> announced = new ArrayList<>();

	/** The indexes for which JRaft has received a response, or negated, a failure. */
	private final List<Long> completed = new ArrayList<>();

	private boolean otherFollowerIsFaster = true;

	private final FollowerPacing pacing = new FollowerPacing(this, (entry) -> this.otherFollowerIsFaster,
			(task) -> this.loop.schedule(task, FollowerPacing.DELAY_NANOS), this.loop.clock());

	@Override
	public void append(Append append) {
		this.sent.add(append);
	}

	@Override
	public void announce(CommitNotice notice) {
		this.announced.add(notice.getIndex());
	}

	@Test
	void seriesIsMergedForTheSlowerFollowerAndJRaftGetsEveryResponse() {
		acknowledgeFirstEntry();
		offer(entry(2), entry(3), entry(4));
		assertThat(this.sent).isEmpty();
		this.time.advance(DELAY);
		AppendEntriesRequest merged = this.sent.getFirst().request();
		assertThat(merged.getPrevLogIndex()).isOne();
		assertThat(merged.getEntriesCount()).isEqualTo(3);
		assertThat(merged.getCommittedIndex()).isEqualTo(3);
		assertThat(merged.getData().toStringUtf8()).isEqualTo("234");
		respond();
		assertThat(this.completed).containsExactly(1L, 2L, 3L, 4L);
		assertThat(this.pacing.hasAcknowledged(new LogId(4, 1))).isTrue();
		assertThat(this.pacing.hasAcknowledged(new LogId(5, 1))).isFalse();
		assertThat(this.pacing.hasAcknowledged(new LogId(2, 2))).isFalse();
	}

	@Test
	void failureReachesEveryMergedRequestAndEndsTheDelays() {
		acknowledgeFirstEntry();
		offer(entry(2), entry(3));
		this.time.advance(DELAY);
		this.sent.removeFirst().callback().complete(null, new IOException());
		assertThat(this.completed).containsExactly(1L, -2L, -3L);
		offer(entry(2), entry(3));
		assertThat(this.sent).hasSize(2);
	}

	@Test
	void writeAfterAPauseIsSentAndAnnouncedAtOnce() {
		acknowledgeFirstEntry();
		this.time.advance(DELAY);
		offer(entry(2));
		this.pacing.announce(notice(2));
		assertThat(this.sent).hasSize(1);
		assertThat(this.announced).containsExactly(2L);
	}

	@Test
	void followerIsServedAtOnceAfterTheOtherHasFrozen() {
		acknowledgeFirstEntry();
		this.otherFollowerIsFaster = false;
		offer(entry(2));
		this.time.advance(DELAY);
		respond();
		offer(entry(3), entry(4), entry(5));
		assertThat(this.sent).hasSize(3);
	}

	@Test
	void nextEntryReplacesANoticeButTheLastNoticeOfASeriesIsSent() {
		this.otherFollowerIsFaster = false;
		acknowledgeFirstEntry();
		for (long index = 2; index <= 4; index++) {
			offer(entry(index));
			this.pacing.announce(notice(index));
		}
		assertThat(this.announced).isEmpty();
		this.time.advance(DELAY);
		assertThat(this.announced).containsExactly(4L);
	}

	@Test
	void nothingWaitsWhileTheFollowerHasReaders() {
		acknowledgeFirstEntry();
		offer(entry(2));
		this.pacing.hurry();
		assertThat(this.sent).hasSize(1);
		offer(entry(3));
		this.pacing.announce(notice(3));
		assertThat(this.sent).hasSize(2);
		assertThat(this.announced).containsExactly(3L);
		this.time.advance(Duration.ofNanos(FollowerPacing.HURRY_NANOS));
		offer(entry(4), entry(5));
		assertThat(this.sent).hasSize(3);
	}

	@Test
	void requestsThatDoNotContinueEachOtherStaySeparateAndInOrder() {
		AppendEntriesRequest probe = entry(4).toBuilder().clearEntries().setData(ByteString.EMPTY).build();
		for (AppendEntriesRequest other : List.of(entry(5), entry(2), entry(3).toBuilder().setTerm(2).build(),
				entry(3).toBuilder().setPeerId("b:1:7").build(), probe.toBuilder().setPrevLogIndex(2).build())) {
			acknowledgeFirstEntry();
			offer(entry(2), other);
			this.time.advance(DELAY);
			assertThat(this.sent).extracting(Append::request).containsExactly(entry(2), other);
			this.sent.clear();
		}
	}

	@Test
	void mergedRequestsAreLimited() {
		assertThat(FollowerPacing.MAX_ENTRIES + 1).isLessThan(RaftStorageFactory.ENTRIES_IN_MEMORY);
		acknowledgeFirstEntry();
		for (long index = 2; index <= FollowerPacing.MAX_ENTRIES + 2; index++) {
			offer(entry(index));
		}
		offer(entry(FollowerPacing.MAX_ENTRIES + 3).toBuilder()
			.setData(ByteString.copyFrom(new byte[FollowerPacing.MAX_BYTES + 1]))
			.build());
		assertThat(this.sent).extracting((append) -> append.request().getEntriesCount())
			.containsExactly(FollowerPacing.MAX_ENTRIES, 1, 1);
	}

	private void acknowledgeFirstEntry() {
		offer(entry(1));
		respond();
	}

	private void respond() {
		this.sent.removeFirst()
			.callback()
			.complete(AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build(), null);
	}

	private void offer(AppendEntriesRequest... requests) {
		for (AppendEntriesRequest request : requests) {
			long index = request.getPrevLogIndex() + 1;
			this.pacing.append(
					new Append(request, (response, failure) -> this.completed.add((failure == null) ? index : -index),
							Runnable::run, 1000));
		}
	}

	private static AppendEntriesRequest entry(long index) {
		return AppendEntriesRequest.newBuilder()
			.setGroupId("group")
			.setServerId("a:1")
			.setPeerId("b:1")
			.setTerm(1)
			.setPrevLogTerm(1)
			.setPrevLogIndex(index - 1)
			.setCommittedIndex(index - 1)
			.addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA).setDataLen(1))
			.setData(ByteString.copyFromUtf8(Long.toString(index)))
			.build();
	}

	private static CommitNotice notice(long index) {
		return CommitNotice.newBuilder().setTerm(1).setIndex(index).build();
	}

}

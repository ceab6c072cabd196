package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.RequestLimits;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.topic.Topics;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the limits on the traffic that anybody can cause, which include topics. */
class BudgetsTests extends LogTestSupport {

	@Test
	void newEntriesOfAllInstancesMayUseHalfOfTheBudgetOfTheirQuota() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		for (int i = 0; i < 18; i++) {
			write(first, put("guest" + i, Quota.ANONYMOUS_SESSIONS));
		}
		await(second.read("k"));
		assertThat(second.server.local().budgetRefusal(put("new", Quota.ANONYMOUS_SESSIONS)).getMessage())
			.contains("the sessions of guests");
		assertThat(second.server.local().budgetRefusal(put("guest0", Quota.ANONYMOUS_SESSIONS))).isNull();
		assertThat(second.server.local().budgetRefusal(put("new", Quota.RATE_LIMITS))).isNull();
		advance(1);
		assertThat(second.server.local().budgetRefusal(put("new", Quota.ANONYMOUS_SESSIONS))).isNull();
	}

	@Test
	void largestSessionOfOneGuestLeavesRoomForOtherGuests() {
		LogInstance first = start("a");
		Command.Builder largest = put("large", Quota.ANONYMOUS_SESSIONS).toBuilder();
		largest.getTransactionBuilder()
			.getSuccessBuilder(0)
			.getPutBuilder()
			.setKey(Keys.HTTP_SESSIONS + "shop/large")
			.setValue(ByteString.copyFrom(new byte[RequestLimits.VALUE_BYTES]));
		write(first, largest.build());
		assertThat(first.server.local().budgetRefusal(put("new", Quota.ANONYMOUS_SESSIONS))).isNull();
	}

	@Test
	void existingEntriesMayUseTheWholeBudget() {
		LogInstance first = start("a");
		Command put = put("bucket", Quota.RATE_LIMITS);
		for (int i = 0; i < 10; i++) {
			write(first, put);
		}
		assertThat(first.server.local().budgetRefusal(put)).isNull();
		write(first, put);
		assertThat(first.server.local().budgetRefusal(put).getMessage()).contains("for rate limits");
	}

	private void write(LogInstance instance, Command command) {
		await(instance.client.write("write", command, LogInstance.TIMEOUT));
	}

	private static Command put(String key, Quota quota) {
		Command.Builder command = Command.newBuilder().setReservedKeys(true);
		command.getTransactionBuilder()
			.addSuccess(Operation.newBuilder()
				.setPut(Put.newBuilder()
					.setKey("_cluster/transient/" + key)
					.setQuota(quota)
					.setTtlMillis(60_000)
					.setValue(ByteString.copyFrom(new byte[100_000]))));
		return command.build();
	}

	@Test
	void topicMessagesArriveOnceAndInOrderAlthoughAResponseIsLost() {
		LogInstance first = create("a");
		Topics publisher = startWithTopics(first);
		publisher.publishBytes("t", ByteString.copyFromUtf8("before the subscription"));
		advance(1);
		List<String> received = new ArrayList<>();
		startWithTopics(create("b")).subscribeBytes("t", (message) -> received.add(message.toStringUtf8()),
				(gap) -> received.add("gap"));
		advance(1);
		first.store.loseNextResponse();
		publisher.publishBytes("t", ByteString.copyFromUtf8("1"));
		advance(0);
		publisher.publishBytes("t", ByteString.copyFromUtf8("2"));
		advance(3);
		assertThat(received).containsExactly("1", "2");
	}

	@Test
	void reportedLossReachesOtherInstancesInOrderAndNamesItsDestination() {
		Topics publisher = startWithTopics(create("a"));
		List<String> local = new ArrayList<>();
		publisher.subscribeBytes("t", (message) -> local.add(message.toStringUtf8()), local::addAll);
		List<String> received = new ArrayList<>();
		startWithTopics(create("b")).subscribeBytes("t", (message) -> received.add(message.toStringUtf8()),
				received::addAll);
		advance(1);
		publisher.publishLoss("t", "/first");
		publisher.publishToOthers("t", "/chat", ByteString.copyFromUtf8("1"));
		advance(1);
		publisher.publishLoss("t", "/last");
		advance(1);
		assertThat(received).containsExactly("/first" + LostNames.END, "1", "/last" + LostNames.END);
		assertThat(local).isEmpty();
	}

	@Test
	void floodOfTopicMessagesIsLimitedAndReportedAsAGap() {
		Topics publisher = startWithTopics(create("a"));
		List<Integer> sizes = new ArrayList<>();
		List<List<String>> gaps = new ArrayList<>();
		startWithTopics(create("b")).subscribeBytes("t", (message) -> sizes.add(message.size()), gaps::add);
		advance(1);
		ByteString message = ByteString.copyFrom(new byte[100_000]);
		for (int i = 0; i < 100; i++) {
			publisher.publishBytes("t", message);
			this.time.advance(Duration.ofMillis(10));
		}
		assertThat(sizes).hasSizeBetween(10, 30);
		advance(10);
		assertThat(gaps).isNotEmpty();
	}

	private Topics startWithTopics(LogInstance instance) {
		Topics topics = new Topics(1 << 20, LogInstance.SERIALIZER, instance.scheduler, instance.client.watchers());
		instance.client.addTopics(topics);
		instance.start();
		return topics;
	}

}

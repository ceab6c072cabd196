package io.submarine.cluster.internal.topic;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.topic.SimulatedTopics.Instance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Overflows each buffer on the path of a message, and checks who loses messages. */
class TopicBurstTests {

	private static final int CAPACITY = 64 << 10;

	private static final String STOMP = "_cluster/stomp/shop";

	private final SimulatedTopics cluster = new SimulatedTopics(1, CAPACITY);

	private final Instance a = this.cluster.start(0);

	private final Instance b = this.cluster.start(1);

	private final NumberListener news = new NumberListener().subscribe(this.b.topics, "news");

	@ParameterizedTest
	@EnumSource
	void onlyTheTopicWithTheBurstLosesMessages(Buffer buffer) {
		NumberListener flooded = new NumberListener().subscribe(this.b.topics, "newsletter");
		overflow(buffer, (i) -> this.a.topics.publish("news", i), (i) -> this.a.topics.publish("newsletter", i));
		assertThat(this.news.calls()).containsExactly(0, 1, 2);
		assertThat(flooded.calls()).contains(NumberListener.GAP).endsWith(2999);
	}

	@ParameterizedTest
	@CsvSource({ "PUBLISHER,false", "RELAY,false", "RELAY,true" })
	void burstAcrossThousandsOfTopicsCausesNoLossOnAnUnrelatedTopic(Buffer buffer, boolean otherApplication) {
		Topics source = otherApplication ? this.cluster.start(2).topics : this.a.topics;
		NumberListener room = new NumberListener().subscribe(this.b.topics, "room-1500");
		overflow(buffer, (i) -> this.a.topics.publish("news", i), (i) -> source.publish("room-" + i, i));
		assertThat(this.news.calls()).containsExactly(0, 1, 2);
		assertThat(room.calls()).containsOnly(NumberListener.GAP);
	}

	@ParameterizedTest
	@CsvSource({ "PUBLISHER,1", "RELAY,1", "SUBSCRIPTION,1", "PUBLISHER,3000", "RELAY,3000", "SUBSCRIPTION,3000" })
	void onlyTheStompDestinationsWithTheBurstLoseMessages(Buffer buffer, int rooms) {
		List<String> received = new ArrayList<>();
		List<String> lost = new ArrayList<>();
		this.b.topics.subscribeBytes(STOMP, (message) -> received.add(message.toStringUtf8()), lost::addAll);
		overflow(buffer, (i) -> this.a.topics.publishToOthers(STOMP, "/topic/news", ByteString.copyFromUtf8("n" + i)),
				(i) -> this.a.topics.publishToOthers(STOMP, "/topic/room-" + i % rooms,
						ByteString.copyFromUtf8("r" + i)));
		assertThat(received).containsSubsequence("n0", "n1", "n2");
		assertThat(lost).isNotEmpty().allMatch((prefix) -> prefix.startsWith("/topic/room-"));
		assertThat(IntStream.range(0, 3000)).allMatch((i) -> received.contains("r" + i)
				|| lost.stream().anyMatch(("/topic/room-" + i % rooms + LostNames.END)::startsWith));
		assertThat(this.news.calls()).isEmpty();
	}

	@Test
	void largeMessageIsDeliveredWhenSmallMessagesOfManyTopicsFillTheBuffer() {
		IntStream.range(0, 1000).forEach((i) -> this.a.topics.publish("room-" + i, i));
		List<byte[]> received = new ArrayList<>();
		this.b.topics.subscribe("room-500x", byte[].class, received::add);
		this.a.topics.publish("room-500x", new byte[CAPACITY / 4]);
		this.cluster.advance(2);
		assertThat(received).hasSize(1);
	}

	@Test
	void subscriberOutageCausesGapsOnlyOnTopicsWithMissedMessages() {
		NumberListener other = new NumberListener().subscribe(this.b.topics, "other");
		this.a.topics.publish("news", 1);
		this.cluster.advance(2);
		this.b.listenTo(-1);
		this.a.topics.publish("other", 1);
		this.cluster.advance(60);
		this.b.listenTo(1);
		this.cluster.advance(1);
		assertThat(this.news.calls()).containsExactly(1);
		assertThat(other.calls()).containsExactly(NumberListener.GAP);
	}

	@Test
	void messageLossOnAStompDestinationWithALongNameIsNotReportedForOtherDestinations() {
		TopicLog log = new TopicLog(TopicLog.DEFAULT_BYTES);
		TopicItem.Builder small = TopicItem.newBuilder().setTopic(STOMP).setDestination("/topic/a");
		TopicItem.Builder large = TopicItem.newBuilder()
			.setTopic(STOMP)
			.setDestination("/topic/" + "x".repeat(500))
			.setPayload(ByteString.copyFrom(new byte[4096]));
		for (int i = 1; i <= 10_000; i++) {
			log.add(((i % 2 == 0) ? small : large).setSequence(i).build(), 0);
		}
		List<TopicLoss> losses = new ArrayList<>();
		for (long cursor = 0; cursor < log.end();) {
			cursor = log.read(cursor, 0, (item) -> losses.addAll(item.getLossesList()));
		}
		assertThat(losses.stream().map(TopicLoss::getPrefix).distinct()).isNotEmpty()
			.allMatch((prefix) -> prefix.startsWith(STOMP + LostNames.END + "/topic/xxx"));
	}

	@ParameterizedTest
	@CsvSource({ "36,true,1", "240,true,1", "240,false,1", "36,true,5000" })
	void messageLossOnTwoDestinationsIsNotReportedForAThirdDestination(int padding, boolean sameTopic, int rooms) {
		TopicLog log = new TopicLog(TopicLog.DEFAULT_BYTES);
		String suffix = "x".repeat(padding);
		TopicItem large = TopicItem.newBuilder()
			.setTopic(STOMP)
			.setPayload(ByteString.copyFrom(new byte[1024]))
			.build();
		List<TopicItem.Builder> items = List.of(TopicItem.newBuilder().setTopic("ticks"), large.toBuilder(),
				sameTopic ? large.toBuilder().setDestination("/user/bob/queue/" + suffix)
						: large.toBuilder().setTopic("orders-" + suffix));
		List<String> names = new ArrayList<>();
		for (int i = 1; i <= 30_000; i++) {
			items.get(1).setDestination("/topic/room-" + i % rooms + suffix);
			TopicItem item = items.get(i % 3).setSequence(i).build();
			names.add(item.getTopic() + LostNames.END + LostNames.destinationOf(item));
			log.add(item, i);
		}
		assertThat(readLosses(log, names)).isNotEmpty().noneMatch((STOMP + LostNames.END + "/topic/news")::startsWith);
		log.expire(Duration.ofSeconds(10).toNanos() + 20_000);
		assertThat(readLosses(log, names)).doesNotContain("");
	}

	/** Returns the lost prefixes, and checks that each marker covers its messages. */
	private static List<String> readLosses(TopicLog log, List<String> names) {
		List<TopicItem> items = new ArrayList<>();
		for (long cursor = 0; cursor < log.end();) {
			cursor = log.read(cursor, 0, items::add);
		}
		items.removeIf((item) -> !TopicLog.isMarker(item));
		for (TopicItem marker : items) {
			assertThat(IntStream.rangeClosed((int) marker.getFirstSequence(), (int) marker.getSequence()))
				.allMatch((i) -> marker.getLossesList()
					.stream()
					.anyMatch((loss) -> names.get(i - 1).startsWith(loss.getPrefix()) && loss.getSequence() >= i));
		}
		return items.stream()
			.flatMap((item) -> item.getLossesList().stream())
			.map(TopicLoss::getPrefix)
			.distinct()
			.toList();
	}

	@Test
	void lossMarkersUseBoundedMemoryAndCoverEveryDroppedMessage() throws IOException {
		Random random = new Random(1);
		TopicLog log = new TopicLog(CAPACITY);
		List<String> topics = new ArrayList<>();
		for (int i = 1; i <= 10_000; i++) {
			String topic = (i % 100 == 0) ? "news" : new String(random.ints(5, 0x1f600, 0x1f608).toArray(), 0, 5);
			topics.add(topic);
			log.add(TopicItem.newBuilder().setSequence(i).setTopic(topic).build(), 0);
		}
		List<TopicItem> items = new ArrayList<>();
		for (long cursor = 0; cursor < log.end();) {
			cursor = log.read(cursor, 0, items::add);
		}
		assertThat(items.stream().mapToInt(TopicLog::cost).sum()).isLessThan(2 * CAPACITY + LostNames.MAX_BYTES);
		int next = 1;
		for (TopicItem item : items) {
			assertThat(TopicLog.firstSequence(item)).isEqualTo(next);
			List<TopicLoss> losses = TopicItem.parseFrom(item.toByteArray()).getLossesList();
			while (next <= item.getSequence()) {
				int sequence = next++;
				String name = topics.get(sequence - 1) + LostNames.END + LostNames.END;
				assertThat(losses.stream()
					.anyMatch((loss) -> name.startsWith(loss.getPrefix()) && loss.getSequence() >= sequence))
					.isEqualTo(TopicLog.isMarker(item));
			}
		}
		assertThat(next).isEqualTo(10_001);
	}

	/** Sends three ordinary messages and a burst while nothing can leave a buffer. */
	private void overflow(Buffer buffer, IntConsumer ordinary, IntConsumer burst) {
		this.a.topics.publish("connect", 0);
		this.cluster.advance(2);
		switch (buffer) {
			case PUBLISHER -> this.a.unreachable.addAll(List.of(0, 1, 2));
			case RELAY -> this.b.listenTo(-1);
			case SUBSCRIPTION -> this.b.listeners.pause(Duration.ofSeconds(5));
		}
		for (int i = 0; i < 3000; i++) {
			if (i % 1000 == 0) {
				ordinary.accept(i / 1000);
			}
			burst.accept(i);
			this.cluster.time.advance(Duration.ofMillis(1));
		}
		this.a.unreachable.clear();
		this.b.listenTo(1);
		this.cluster.advance(30);
	}

	enum Buffer {

		PUBLISHER, RELAY, SUBSCRIPTION

	}

}

package io.submarine.cluster.internal.topic;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.client.TopicTransport;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.protocol.TopicPublish;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;

/**
 * Connects real topics and three real relays through a simulated network.
 */
public final class SimulatedTopics {

	public final SimulatedScheduler time;

	final RandomGenerator random;

	final TopicRelay[] relays = new TopicRelay[3];

	final List<Instance> instances = new ArrayList<>();

	private final long bufferBytes;

	private final Loop network;

	/** The probability that a request or a response is lost. */
	double loss;

	public SimulatedTopics(long seed, long bufferBytes) {
		this.time = new SimulatedScheduler(seed);
		this.random = this.time.newRandom();
		this.network = this.time.newLoop("network");
		this.bufferBytes = bufferBytes;
		Arrays.setAll(this.relays, (i) -> new TopicRelay(bufferBytes, this.time, this.network));
		this.network.repeat(() -> Arrays.stream(this.relays).forEach(TopicRelay::expire), 1_000_000_000L);
	}

	public Instance start(int server) {
		Instance instance = new Instance(server);
		this.instances.add(instance);
		instance.topics.started(instance);
		return instance;
	}

	void restart(int server) {
		this.relays[server].close();
		this.relays[server] = new TopicRelay(this.bufferBytes, this.time, this.network);
		this.instances.stream()
			.filter((instance) -> instance.server == server)
			.forEach((instance) -> instance.listenTo(server));
	}

	public void advance(int seconds) {
		this.time.advance(Duration.ofSeconds(seconds));
	}

	private void later(Runnable task) {
		this.network.schedule(task, this.random.nextLong(5_000_000));
	}

	public final class Instance implements TopicTransport {

		private static final MetadataSerializer SERIALIZER = new JsonMetadataSerializer();

		/** Pausing this scheduler blocks the listeners. */
		final SimulatedScheduler listeners = SimulatedTopics.this.time.newProcess();

		public final Topics topics = new Topics(SimulatedTopics.this.bufferBytes, SERIALIZER, scheduler(),
				this.listeners.newPool("watch", 1));

		/** The servers that this instance cannot call. */
		final Set<Integer> unreachable = new HashSet<>();

		private final Set<TopicTransport.Server> servers = new LinkedHashSet<>();

		private int server;

		private long publisher;

		private StreamReceiver<TopicBatch> receiver;

		private StreamCall stream = StreamCall.ENDED;

		private int generation;

		Instance(int server) {
			this.server = server;
			IntStream.range(0, 3)
				.forEach((i) -> this.servers
					.add((request, reply) -> later(() -> call(i, request.getTopicPublish(), reply))));
		}

		/** Lets a pause block dedicated listener threads, without affecting the clock. */
		private Scheduler scheduler() {
			return (Scheduler) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Scheduler.class },
					(proxy, method, arguments) -> method.invoke(
							method.getName().equals("newPool") ? this.listeners : SimulatedTopics.this.time,
							arguments));
		}

		private void call(int target, TopicPublish request, ReplyReceiver reply) {
			if (!isLost(target)) {
				CallReply response = CallReply.newBuilder()
					.setTopicPublish(SimulatedTopics.this.relays[target].publish(request, false))
					.build();
				if (!isLost(target)) {
					later(() -> reply.onReply(response));
					return;
				}
			}
			reply.onFailure(new LinkException("lost", true, null));
		}

		private boolean isLost(int target) {
			return this.unreachable.contains(target)
					|| SimulatedTopics.this.random.nextDouble() < SimulatedTopics.this.loss;
		}

		/** Switches to a server, or to none (-1). The batch in transit is lost. */
		public void listenTo(int target) {
			this.server = target;
			this.stream.cancel();
			int opened = ++this.generation;
			if (target < 0 || this.receiver == null) {
				return;
			}
			this.stream = SimulatedTopics.this.relays[target]
				.listen(TopicListenRequest.newBuilder().setPublisher(this.publisher).build(), new StreamReceiver<>() {

					@Override
					public void onNext(TopicBatch batch) {
						later(() -> {
							if (opened == Instance.this.generation) {
								Instance.this.receiver.onNext(batch);
								Instance.this.stream.request(1);
							}
						});
					}

					@Override
					public void onEnd() {
					}

					@Override
					public void onFailure(LinkException failure) {
					}

				});
			this.stream.request(1);
		}

		@Override
		public Loop loop() {
			return SimulatedTopics.this.network;
		}

		@Override
		public Set<TopicTransport.Server> servers(List<String> reported) {
			return this.servers;
		}

		@Override
		public StreamCall listen(long publisher, StreamReceiver<TopicBatch> receiver) {
			this.publisher = publisher;
			this.receiver = receiver;
			listenTo(this.server);
			return StreamCall.ENDED;
		}

	}

}

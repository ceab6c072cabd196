package io.submarine.cluster.integration.history;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Collects the calls of all clients of one test. Thread-safe. */
public final class HistoryRecorder {

	/**
	 * The maximum number of reported violations, because a single bug can invalidate
	 * hundreds of reads.
	 */
	private static final int SHOWN = 20;

	/** What is known so far about each write, by its key and value. */
	private final Map<List<String>, Call> writes = new ConcurrentHashMap<>();

	private final Queue<Call> observations = new ConcurrentLinkedQueue<>();

	private final Consumer<Call> sink;

	private final LongAdder acknowledged = new LongAdder();

	private final LongAdder reads = new LongAdder();

	/** Creates a recorder that keeps the calls. */
	public HistoryRecorder() {
		this.sink = this::keep;
	}

	/**
	 * Creates a recorder that passes the calls on to another process of this machine,
	 * which shares the monotonic clock. A write is passed on before it is sent, so that
	 * it has an unknown outcome if this process is killed.
	 * @param lines receives the lines for {@link #replay}
	 */
	public HistoryRecorder(Consumer<String> lines) {
		this.sink = (call) -> lines.accept(call.toLine());
	}

	/**
	 * Adds a call of another process, whose lines must be replayed in order.
	 * @param line the output of its recorder
	 */
	public void replay(String line) {
		keep(Call.parse(line));
	}

	private void keep(Call call) {
		if (call.isWrite()) {
			this.writes.put(List.of(call.key(), call.value()), call);
		}
		else {
			this.observations.add(call);
		}
	}

	/**
	 * To be called before a write is sent.
	 * @param key the key
	 * @param value a value that is written nowhere else
	 * @return to be told the outcome, in any case
	 */
	public Write write(String key, String value) {
		return compareAndSet(key, value, Call.ANY);
	}

	/**
	 * To be called before a conditional write is sent.
	 * @param key the key
	 * @param value a value that is written nowhere else
	 * @param expected the version that the entry must have; 0 if it must be absent
	 * @return to be told the outcome, in any case
	 */
	public Write compareAndSet(String key, String value, long expected) {
		Write write = new Write(key, value, expected, System.nanoTime());
		write.unknown();
		return write;
	}

	/**
	 * To be called before a linearizable read is sent.
	 * @param key the key
	 * @return to be told the answer, if there is one
	 */
	public Read read(String key) {
		return new Read(key, System.nanoTime());
	}

	/**
	 * To be called when a watch shows a change.
	 * @param key the key
	 * @param value its new value
	 * @param version its new version
	 */
	public void watched(String key, String value, long version) {
		this.sink.accept(new Call(Call.Kind.WATCHED, key, value, version, Long.MIN_VALUE, System.nanoTime()));
	}

	/**
	 * How many writes were acknowledged so far.
	 * @return their number
	 */
	public long acknowledged() {
		return this.acknowledged.sum();
	}

	/**
	 * How many linearizable reads were answered so far.
	 * @return their number
	 */
	public long reads() {
		return this.reads.sum();
	}

	/**
	 * Finds results that a linearizable store cannot have given.
	 * @return the first violations' texts; nothing if all is well
	 */
	public List<String> violations() {
		List<Call> calls = Stream.concat(this.writes.values().stream(), this.observations.stream()).toList();
		return HistoryChecker.check(calls).stream().limit(SHOWN).map(Violation::toString).toList();
	}

	/** A write that is in flight. */
	public final class Write {

		private final String key;

		private final String value;

		private final long expected;

		private final long begin;

		private Write(String key, String value, long expected, long begin) {
			this.key = key;
			this.value = value;
			this.expected = expected;
			this.begin = begin;
		}

		/**
		 * It was acknowledged.
		 * @param version the version it gave
		 */
		public void done(long version) {
			add(Call.Kind.WRITTEN, this.value, version);
			HistoryRecorder.this.acknowledged.increment();
		}

		/** The write was certainly not applied. */
		public void refused() {
			add(Call.Kind.REFUSED, this.value, 0);
		}

		/**
		 * The write was not applied because of its condition.
		 * @param found the value that it found; {@code null} if there was no entry
		 * @param version the version that it found; 0 if there was no entry
		 */
		public void conditionFailed(@Nullable String found, long version) {
			refused();
			add(Call.Kind.READ, found, version);
		}

		/** The write may have been applied, or may be applied later. */
		public void unknown() {
			add(Call.Kind.UNKNOWN, this.value, 0);
		}

		private void add(Call.Kind kind, @Nullable String value, long version) {
			HistoryRecorder.this.sink
				.accept(new Call(kind, this.key, value, version, this.begin, System.nanoTime(), this.expected));
		}

	}

	/** A read that is in flight. */
	public final class Read {

		private final String key;

		private final long begin;

		private Read(String key, long begin) {
			this.key = key;
			this.begin = begin;
		}

		/**
		 * It was answered.
		 * @param value the value; {@code null} if there is no entry
		 * @param version the entry's version; 0 if there is none
		 */
		public void answered(@Nullable String value, long version) {
			HistoryRecorder.this.sink
				.accept(new Call(Call.Kind.READ, this.key, value, version, this.begin, System.nanoTime()));
			HistoryRecorder.this.reads.increment();
		}

	}

}

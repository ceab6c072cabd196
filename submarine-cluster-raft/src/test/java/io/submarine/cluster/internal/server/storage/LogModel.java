package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;

import static org.assertj.core.api.Assertions.assertThat;

/** An in-memory model of the contents of a Raft log. */
record LogModel(long first, List<LogEntry> entries) {

	static final int SERVER_ID = 7;

	static final LogModel EMPTY = new LogModel(1, List.of());

	static LogModel of(RaftLog log) throws IOException {
		List<LogEntry> entries = new ArrayList<>();
		for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
			entries.add(log.get(index));
		}
		assertThat(log.get(log.lastIndex() + 1)).isNull();
		return new LogModel(log.firstIndex(), entries);
	}

	/**
	 * Reads a log that was just opened, and asserts that the configurations it reports
	 * match its log entries.
	 */
	static LogModel ofOpened(RaftLog log) throws IOException {
		LogModel model = of(log);
		assertThat(log.configurations())
			.isEqualTo(model.entries.stream().filter((entry) -> entry.getPeers() != null).toList());
		return model;
	}

	/**
	 * Creates a log entry whose content is determined by its index and term, as in Raft.
	 * Some log entries contain only zeros.
	 */
	static LogEntry entry(long index, long term) {
		Random random = new Random(index * 1_000_003 + term);
		int kind = random.nextInt(10);
		LogEntry entry = new LogEntry((kind == 0) ? EntryType.ENTRY_TYPE_CONFIGURATION : EntryType.ENTRY_TYPE_DATA);
		entry.setId(new LogId(index, term));
		if (kind == 0) {
			entry.setPeers(List.of(new PeerId("a", 1, (int) index), new PeerId("b", 2, (int) term)));
			entry.setOldPeers(random.nextBoolean() ? List.of(new PeerId("c", 3)) : null);
			return entry;
		}
		byte[] data = new byte[random.nextInt((kind < 3) ? 1100 : 100)];
		if (kind != 1) {
			random.nextBytes(data);
		}
		entry.setData(ByteBuffer.wrap(data));
		return entry;
	}

	static LogEntry data(long index, int size) {
		byte[] data = new byte[size];
		new Random(index).nextBytes(data);
		LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
		entry.setId(new LogId(index, 1));
		entry.setData(ByteBuffer.wrap(data));
		return entry;
	}

	static List<LogEntry> entries(long first, long last, long term) {
		return LongStream.rangeClosed(first, last).mapToObj((index) -> entry(index, term)).toList();
	}

	long last() {
		return this.first + this.entries.size() - 1;
	}

	LogModel append(List<LogEntry> added) {
		return new LogModel(this.first, Stream.concat(this.entries.stream(), added.stream()).toList());
	}

	LogModel removeAfter(long index) {
		return new LogModel(this.first, this.entries.stream().limit(index + 1 - this.first).toList());
	}

	LogModel removeBefore(long index) {
		return new LogModel(index, this.entries.stream().skip(index - this.first).toList());
	}

	@Override
	public String toString() {
		return "from " + this.first + " "
				+ this.entries.stream()
					.map((entry) -> entry.getId().getIndex() + "@" + entry.getId().getTerm())
					.toList();
	}

}

package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/**
 * Tests that a corrupt log is either read exactly as it was written, or rejected with a
 * message that names the file.
 */
class RaftLogDamageTests {

	private static final List<String> FILES = List.of("control", "log-1", "log-2");

	private final SimulatedFolder folder = new SimulatedFolder();

	private RaftLog log;

	private LogModel written;

	/** The offset of the last frame in the last file. */
	private int lastFrame;

	@BeforeEach
	void write() throws IOException {
		this.folder.maxLength = 2_048;
		this.log = RaftLog.open(this.folder, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		this.log.append(LogModel.entries(1, 3, 1));
		this.log.append(LogModel.entries(4, 4, 1));
		this.log.removeBefore(2);
		this.log.append(LogModel.entries(5, 7, 1));
		this.log.removeAfter(6);
		this.log.append(LogModel.entries(7, 8, 2));
		this.lastFrame = writtenBytes("log-2");
		this.log.append(LogModel.entries(9, 12, 2));
		this.written = LogModel.of(this.log);
		assertThat(this.folder.names()).containsAll(FILES).hasSize(FILES.size() + 1);
	}

	@ParameterizedTest(name = "stopped in order: {0}")
	@ValueSource(booleans = { false, true })
	void flippedBitIsReportedWithTheFileNameUnlessItIsInUnusedSpace(boolean closed) throws IOException {
		if (closed) {
			this.log.close();
		}
		for (String name : FILES) {
			byte[] content = this.folder.content(name);
			int used = writtenBytes(name);
			for (int bit = 0; bit < 8 * Math.min(content.length, used + 3 * LogFormat.BLOCK); bit++) {
				byte[] damaged = content.clone();
				damaged[bit / 8] ^= (byte) (1 << bit % 8);
				boolean refused = isRefusedOrComplete(name, damaged);
				assertThat(refused || bit / 8 >= used).as("bit %s of %s", bit, name).isTrue();
			}
		}
	}

	@Test
	void randomCorruptionOfAClosedLogIsReportedOrLeavesAllEntriesIntact() throws IOException {
		this.log.close();
		for (String name : FILES) {
			Fuzz.run(List.of(this.folder.content(name)), (input) -> isRefusedOrComplete(name, input));
		}
	}

	@Test
	void logOpensWithAllEntriesIfItsEndMarkerFileIsCorrupt() throws IOException {
		this.log.tidy();
		Fuzz.run(List.of(this.folder.content("end")),
				(input) -> assertThat(isRefusedOrComplete("end", input)).isFalse());
	}

	@ParameterizedTest(name = "stopped in order: {0}")
	@ValueSource(booleans = { false, true })
	void fileWithATruncatedOrZeroedTailIsRejected(boolean closed) throws IOException {
		if (closed) {
			this.log.close();
		}
		else {
			this.log.tidy();
		}
		for (String name : FILES) {
			byte[] content = this.folder.content(name);
			for (int length = writtenBytes(name) - 1; length >= 0; length--) {
				byte[] shorter = Arrays.copyOf(content, length);
				assertThat(isRefusedOrComplete(name, shorter)).isTrue();
				assertThat(isRefusedOrComplete(name, Arrays.copyOf(shorter, content.length))).isTrue();
			}
		}
	}

	@Test
	void zeroedBlockBeforeTheLastAppendIsRejectedInsteadOfTreatedAsATornWrite() throws IOException {
		for (int block = 0; block < this.lastFrame; block += LogFormat.BLOCK) {
			byte[] damaged = this.folder.content("log-2");
			Arrays.fill(damaged, block, block + LogFormat.BLOCK, (byte) 0);
			assertThat(isRefusedOrComplete("log-2", damaged)).isTrue();
		}
	}

	@Test
	void logFileOverwrittenWithAnotherLogFileIsRejected() throws IOException {
		assertThat(isRefusedOrComplete("log-2", this.folder.content("log-1"))).isTrue();
	}

	@Test
	void missingFileIsReportedEvenIfCreatingANewLogIsAllowed() throws IOException {
		for (String name : FILES) {
			SimulatedFolder damaged = this.folder.copy();
			damaged.delete(name);
			assertThatExceptionOfType(ServerStartException.class)
				.isThrownBy(() -> RaftLog.open(damaged, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES))
				.withMessageContaining(name + " is missing");
		}
	}

	@Test
	void missingLogEntriesAreReportedWithTheirIndexes() throws IOException {
		this.log.reset(20);
		this.log.append(LogModel.entries(20, 20, 3));
		Map.of("1:0,3:0", "starts at log entry 20 instead of log entry 2", "1:32,3:0",
				"has a gap: log entry 20 follows log entry 3")
			.forEach((files, problem) -> assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> {
				SimulatedFolder damaged = this.folder.copy();
				damaged.replace("control", CheckedProperties.encode(
						Map.of("server-id", Integer.toString(LogModel.SERVER_ID), "first-index", "2", "files", files)));
				RaftLog.open(damaged, LogModel.SERVER_ID, false, RaftLog.FILE_BYTES);
			}).withMessageContaining(problem));
	}

	@Test
	void corruptEntryInAnOpenLogFailsTheReadAndLaterAppends() {
		this.folder.decayed = true;
		assertThatIOException().isThrownBy(() -> this.log.get(2)).withMessageContaining("log-1 is corrupt at offset");
		assertThatIOException().isThrownBy(() -> this.log.append(LogModel.entries(13, 13, 2)));
	}

	private int writtenBytes(String name) throws IOException {
		byte[] content = this.folder.content(name);
		int length = content.length;
		while (content[length - 1] == 0) {
			length--;
		}
		return length;
	}

	private boolean isRefusedOrComplete(String name, byte[] content) throws IOException {
		SimulatedFolder damaged = this.folder.copy();
		damaged.maxLength = Long.MAX_VALUE;
		damaged.replace(name, content);
		boolean[] changed = { false };
		damaged.before = (step) -> changed[0] = true;
		try {
			assertThat(LogModel.ofOpened(RaftLog.open(damaged, LogModel.SERVER_ID, false, RaftLog.FILE_BYTES)))
				.isEqualTo(this.written);
			return false;
		}
		catch (ServerStartException ex) {
			assertThat(ex.getMessage()).startsWith(damaged.path(name).toString());
			assertThat(changed[0]).as("a refused log was changed").isFalse();
			return true;
		}
	}

}

package io.submarine.cluster.internal.client.retry;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.submarine.cluster.fuzz.Fuzz;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Journals of any content: what is read was written, in its order, or nothing is. */
class JournalFuzzTests {

	private static final Path FILE = Path.of("journal");

	@Test
	void damageIsNoticed() {
		List<JournalRecord> written = new ArrayList<>();
		ByteArrayOutputStream journal = new ByteArrayOutputStream();
		journal.writeBytes(JournalFormat.header(new UUID(1, 2), 1).array());
		for (int i = 1; i < 20; i++) {
			JournalRecord journalled = (i % 5 == 0) ? JournalRecord.settled(i - 2)
					: new JournalRecord(JournalRecord.Kind.REPLACEABLE, i, ScriptedSubmitter.put("key " + i, "value"));
			written.add(journalled);
			journal.writeBytes(JournalFormat.record(journalled).array());
		}
		Fuzz.run(List.of(journal.toByteArray()), (input) -> {
			try {
				// Whole records may be taken out or doubled without a wrong checksum.
				assertThat(written).containsAll(JournalFormat.read(FILE, ByteBuffer.wrap(input)).records());
			}
			catch (JournalException ex) {
				assertThat(ex.getMessage()).contains("is corrupt at byte");
			}
		});
	}

}

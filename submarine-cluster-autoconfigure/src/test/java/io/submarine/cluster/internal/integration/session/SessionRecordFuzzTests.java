package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import io.submarine.cluster.fuzz.Fuzz;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SessionRecordFuzzTests {

	@Test
	void corruptRecordEitherThrowsAnIOExceptionOrDecodesToAUsableRecord() {
		SessionRecord sample = new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, Duration.ofMinutes(30), "alice",
				Map.of("name", ByteString.copyFromUtf8("value")));
		Fuzz.run(List.of(sample.encode().toByteArray()), (input) -> {
			try {
				SessionRecord record = SessionRecord.decode(ByteString.copyFrom(input));
				assertThat(SessionRecord.decode(record.encode()).isExpired(Instant.EPOCH))
					.isEqualTo(record.isExpired(Instant.EPOCH));
			}
			catch (IOException expected) {
				// This is the only permitted failure.
			}
		});
	}

}

package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.util.Throwables.getStackTrace;
import static org.awaitility.Awaitility.await;

/** Tests that an unreadable entry never appears to be absent, and is never quoted. */
@ExtendWith(OutputCaptureExtension.class)
class UnreadableEntryTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	private final Map<String, Reason> copy = new ConcurrentHashMap<>();

	@AfterEach
	void stop() {
		this.client.stop();
	}

	private Watch watch() {
		return this.metadata.watch("blocked/", Reason.class, (change) -> change.value()
			.ifPresentOrElse((value) -> this.copy.put(change.key(), value), () -> this.copy.remove(change.key())));
	}

	private void put(Watch watch, String key, String value) {
		long revision = this.metadata.put(key, value).modRevision();
		await().until(() -> watch.revision() >= revision);
	}

	private List<String> staleKeys() {
		return this.client.staleEntries().keys(10);
	}

	@Test
	void watchKeepsThePreviousValueAndReportsTheKeyUntilItIsReadable(CapturedOutput output) {
		Watch watch = watch();
		put(watch, "blocked/eve", "SPAM");
		put(watch, "blocked/eve", "hunter2");
		assertThat(this.copy).containsEntry("blocked/eve", Reason.SPAM);
		assertThat(staleKeys()).containsExactly("blocked/eve");
		assertThat(output).containsOnlyOnce("'blocked/eve' (9 bytes) cannot be deserialized").doesNotContain("hunter2");
		put(watch, "blocked/eve", "SPAM");
		assertThat(staleKeys()).isEmpty();
	}

	@Test
	void keyIsNoLongerStaleWhenItIsDeletedOrItsWatchIsClosed() {
		Watch watch = watch();
		put(watch, "blocked/eve", "FRAUD");
		this.metadata.delete("blocked/eve");
		put(watch, "blocked/bob", "FRAUD");
		assertThat(staleKeys()).containsExactly("blocked/bob");
		watch.close();
		assertThat(staleKeys()).isEmpty();
	}

	@Test
	void existingUnreadableEntryFailsTheWatch() {
		this.metadata.put("blocked/eve", "FRAUD");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(this::watch)
			.withMessageContaining("'blocked/eve'");
		assertThat(this.client.openWatches()).hasValue(0);
		assertThat(staleKeys()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{"reason":"hunter2"}              | 'reason' is unreadable. The JSON is not a constant of
			{"counts":{"hunter2":"hunter2"}}  | 'counts[*]' is unreadable. The JSON does not fit java.lang.Integer
			{"days":["hunter2"]}              | 'days[0]' is unreadable
			{"shape":{"@type":"hunter2"}}     | The type ID for
			{"code":{"text":"hunter2"}}       | threw a java.lang.IllegalArgumentException
			{"shape":"hunter2"}               | 'shape' is unreadable
			{"ratio":2.2222e99}               | out of range for type float
			hunter2                           | not valid JSON
			""")
	void exceptionExplainsTheProblemWithoutTheContent(String json, String reason) {
		this.metadata.put("a", json.getBytes(StandardCharsets.UTF_8));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.get("a", Account.class))
			.withMessageContaining(reason)
			.satisfies((ex) -> assertThat(getStackTrace(ex)).doesNotContain("hunter2", "2.2222"));
	}

	@Test
	void exceptionOfAnotherSerializerIsNotQuoted() {
		ClusterMetadataTemplate custom = MetadataTemplates.of(this.client, new MetadataSerializer() {

			@Override
			public byte[] serialize(Object value) {
				return value.toString().getBytes(StandardCharsets.UTF_8);
			}

			@Override
			public Object deserialize(byte[] bytes, Type type) {
				return Integer.valueOf(new String(bytes, StandardCharsets.UTF_8));
			}

		}, Duration.ofSeconds(5));
		custom.put("a", "hunter2");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> custom.get("a", Integer.class))
			.withMessageContaining("NumberFormatException")
			.satisfies((ex) -> assertThat(getStackTrace(ex)).doesNotContain("hunter2"));
	}

	@Test
	void refusedWriteDoesNotQuoteTheValueThatCouldNotBeReadBack() {
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.metadata.put("a", new Masked()))
			.withMessageContaining("could not be deserialized from its own JSON")
			.satisfies((ex) -> assertThat(getStackTrace(ex)).doesNotContain("hunter2"));
	}

	enum Reason {

		SPAM

	}

	record Account(Reason reason, Map<String, Integer> counts, List<LocalDate> days, Shape shape, Code code,
			float ratio) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	interface Shape {

	}

	record Code(String text) {

		Code {
			if (text.length() > 1) {
				throw new IllegalArgumentException("Invalid code " + text);
			}
		}

	}

	static final class Masked {

		public String getText() {
			return "hunter2";
		}

		public void setText(String text) {
			Assert.isTrue(text.isEmpty(), "Invalid text " + text);
		}

	}

}

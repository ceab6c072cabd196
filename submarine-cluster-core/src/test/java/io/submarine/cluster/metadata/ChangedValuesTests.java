package io.submarine.cluster.metadata;

import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.submarine.cluster.NotAppliedException;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests values that JSON would change without an error. */
class ChangedValuesTests {

	private final JsonMetadataSerializer serializer = new JsonMetadataSerializer();

	@Test
	void fieldThatWouldChangeIsNamed() {
		assertRejected(TreeMap.class, new TreeMap<>(String.CASE_INSENSITIVE_ORDER), "comparator");
		assertRejected(Set.class, new TreeSet<>(String.CASE_INSENSITIVE_ORDER), "comparator");
		assertRejected(PriorityQueue.class, new PriorityQueue<String>(Comparator.reverseOrder()), "comparator");
		assertRejected(Pattern.class, Pattern.compile("a", Pattern.CASE_INSENSITIVE), "flags");
		assertRejected(Calendar.class, Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")), "time zone");
		assertRejected(Object.class, Set.of("a"), "read as a List");
		assertRejected(Object.class, new String[] { "a" }, "read as a List");
		assertRejected(Exception.class, new IllegalStateException("a"), "IllegalStateException");
		assertRejected(Date.class, new Timestamp(1000), "Timestamp");
	}

	private void assertRejected(Class<?> declared, Object value, String reason) {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.serializer.serialize(new Box<>(value),
					ResolvableType.forClassWithGenerics(Box.class, declared).getType()))
			.withMessageContainingAll("'content'", reason);
	}

	@Test
	void setKeepsItsOrder() {
		byte[] json = this.serializer.serialize(new Tags(new LinkedHashSet<>(List.of("c", "a", "b"))));
		assertThat(((Tags) this.serializer.deserialize(json, Tags.class)).names()).containsExactly("c", "a", "b");
	}

	@Test
	void numberIsReadOnlyIfItStaysTheSame() {
		assertThat(read("9007199254740992", Double.class)).isEqualTo(0x1p53);
		assertThat(read("\"7\"", Long.class)).isEqualTo(7L);
		assertThatRuntimeException().isThrownBy(() -> read("9007199254740993", Double.class));
		assertThatRuntimeException().isThrownBy(() -> read("\"007\"", Long.class));
	}

	private Object read(String json, Class<?> type) {
		return this.serializer.deserialize(json.getBytes(StandardCharsets.UTF_8), type);
	}

	@Test
	void valueThatIsTooLargeIsRejectedBeforeItIsVerified() {
		// The verification would report the array.
		Object value = Collections.nCopies(100_000, new Untyped(new String[] { "0123456789" }));
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> new ValueCodec(this.serializer).write("put", value))
			.withMessageContaining("too large");
	}

	record Box<T>(T content) {
	}

	record Untyped(Object content) {
	}

	record Tags(Set<String> names) {
	}

}

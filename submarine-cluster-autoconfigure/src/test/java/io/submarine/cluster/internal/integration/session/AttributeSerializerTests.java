package io.submarine.cluster.internal.integration.session;

import java.io.ObjectInputFilter;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.SerializationUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@ExtendWith(OutputCaptureExtension.class)
class AttributeSerializerTests {

	private final JavaFormat format = new JavaFormat(getClass().getClassLoader(), null);

	private final AttributeSerializer serializer = new AttributeSerializer(
			new JavaFormat(getClass().getClassLoader(), null));

	@Test
	void largeAndDeeplyNestedValuesCanBeSerializedAndDeserialized() {
		Set<Integer> sparse = new HashSet<>(16, 0.01f);
		IntStream.range(0, 40_000).forEach(sparse::add);
		for (Object value : List.of(new byte[1_000_000], new Object[60_000], sparse, nest(195, Link::new),
				nest(195, (inner) -> new HashMap<>(Map.of("key", inner))))) {
			assertThat(this.serializer.deserialize("value", this.serializer.serialize("value", value)))
				.hasSameClassAs(value);
		}
	}

	@Test
	void storedValueCanBeReadEvenIfItIsNestedTooDeeplyToBeSaved() throws Exception {
		assertThat(this.format.read(SerializationUtils.serialize(nest(390, Link::new)))).isInstanceOf(Link.class);
		assertThatIOException().isThrownBy(() -> this.format.read(SerializationUtils.serialize(nest(401, Link::new))))
			.withMessageContaining("nested more than 400 levels");
	}

	@Test
	void serializationRejectsValuesThatWouldFailToDeserialize() {
		assertNotSaved(nest(JavaFormat.MAX_DEPTH + 1, Link::new), "nested more than 200 levels");
		assertNotSaved(nest(100_000, Link::new), "StackOverflowError");
		assertNotSaved(new ArrayList<>(Collections.nCopies(JavaFormat.MAX_REFERENCES + 1, "same")),
				"more than 100000 object references");
		assertNotSaved(Collections.nCopies(1_000_000, "same"), "1000000 elements");
		assertNotSaved(new byte[5 << 20], "too large: the limit is 1048576 bytes");
		assertNotSaved(new Child(), "no valid constructor");
	}

	@Test
	void forgedArrayLengthIsRejectedBeforeAllocation() {
		byte[] bytes = SerializationUtils.serialize(new long[0]);
		ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, Integer.MAX_VALUE);
		assertThatIOException().isThrownBy(() -> this.format.read(bytes)).withMessageContaining("2147483647 elements");
	}

	@Test
	void elementLimitAppliesToTheCombinedLengthOfNestedArrays() {
		byte[] bytes = SerializationUtils.serialize(new Object[] { new Object[0] });
		// The inner array consists of six bytes for its class and four for its length.
		ByteBuffer.wrap(bytes).putInt(bytes.length - 14, 90_000).putInt(bytes.length - 4, 90_000);
		assertThatIOException().isThrownBy(() -> this.format.read(bytes)).withMessageContaining("180000 elements");
	}

	@Test
	void sizeLimitsApplyEvenWithAPermissiveObjectInputFilter() {
		JavaFormat permissive = new JavaFormat(null, (info) -> ObjectInputFilter.Status.ALLOWED);
		assertThatIOException().isThrownBy(() -> permissive.write(Collections.nCopies(1_000_000, "same"), true));
	}

	@Test
	void newlineInAnAttributeNameIsSanitizedInTheLog(CapturedOutput output) {
		assertThat(this.serializer.deserialize("name\nforged", ByteString.EMPTY)).isNull();
		assertThat(output).contains("'name?forged'");
	}

	private void assertNotSaved(Object value, String reason) {
		assertThatIllegalArgumentException().isThrownBy(() -> this.serializer.serialize("cart", value))
			.withMessageContainingAll("'cart'", reason);
	}

	private static Object nest(int levels, UnaryOperator<Object> wrap) {
		return Stream.iterate("leaf", wrap).skip(levels).findFirst().orElseThrow();
	}

	record Link(Object next) implements Serializable {
	}

	static class Parent {

		final int number;

		Parent(int number) {
			this.number = number;
		}

	}

	static final class Child extends Parent implements Serializable {

		Child() {
			super(1);
		}

	}

}

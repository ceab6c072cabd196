package io.submarine.cluster.internal.integration.session;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Function;

import io.submarine.cluster.internal.protocol.RequestLimits;
import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Adapts the beans that configure the format of Spring Session's JDBC and Redis stores.
 */
record ApplicationFormat(Function<Object, @Nullable Object> writer,
		Function<Object, @Nullable Object> reader) implements AttributeFormat {

	static final String CONVERSION_SERVICE = "springSessionConversionService";

	static final String REDIS_SERIALIZER = "springSessionDefaultRedisSerializer";

	static AttributeFormat of(ConversionService service) {
		TypeDescriptor object = TypeDescriptor.valueOf(Object.class);
		TypeDescriptor binary = TypeDescriptor.valueOf(byte[].class);
		return new ApplicationFormat((value) -> service.convert(value, object, binary),
				(bytes) -> service.convert(bytes, binary, object));
	}

	/** Uses reflection, because the library does not depend on Spring Data Redis. */
	static AttributeFormat ofRedisSerializer(Object serializer) {
		return new ApplicationFormat(method(serializer, "serialize", Object.class),
				method(serializer, "deserialize", byte[].class));
	}

	private static Function<Object, @Nullable Object> method(Object serializer, String name, Class<?> parameter) {
		Method method = ClassUtils.getMethodIfAvailable(serializer.getClass(), name, parameter);
		if (method == null) {
			throw new IllegalStateException(
					"Cannot serialize HTTP sessions with the bean '%s', because its type %s is not a RedisSerializer. Change or remove the bean."
						.formatted(REDIS_SERIALIZER, serializer.getClass().getName()));
		}
		// The class of the serializer does not have to be public, but its interface is.
		Method declared = ClassUtils.getPubliclyAccessibleMethodIfPossible(method, serializer.getClass());
		return (argument) -> ReflectionUtils.invokeMethod(declared, serializer, argument);
	}

	@Override
	public byte[] write(Object value, boolean verify) {
		byte[] bytes = (byte[]) Objects.requireNonNull(this.writer.apply(value));
		// A JSON mapper, for example, writes many types that it refuses to read.
		if (verify && bytes.length <= RequestLimits.VALUE_BYTES) {
			read(bytes);
		}
		return bytes;
	}

	@Override
	public @Nullable Object read(byte[] bytes) {
		return this.reader.apply(bytes);
	}

}

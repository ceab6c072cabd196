package io.submarine.cluster.internal.support.json;

import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ReflectionUtils;

/**
 * Proves that a record or a bean is <i>plain</i>: the {@link DefaultMapper} writes each
 * of its fields as one property and reads that property into the same field, and no code
 * of the class can change a value on the way.
 */
final class PlainClass {

	/** The supertypes from the JDK to which Jackson gives no special meaning. */
	private static final Set<Class<?>> NEUTRAL = Set.of(Object.class, Record.class, Enum.class, Serializable.class,
			Comparable.class, Cloneable.class);

	/** Matches the classes and annotations that can change how Jackson treats a class. */
	private static final Pattern INFLUENTIAL = Pattern
		.compile("com\\.fasterxml\\.jackson\\.|tools\\.jackson\\.|java\\.beans\\.|kotlin\\.");

	private PlainClass() {
	}

	/**
	 * Returns the fields of a plain class with the types as which they are read, or
	 * {@code null} if the class is not known to be plain.
	 */
	static @Nullable Map<Field, JavaType> fields(JsonMapper mapper, JavaType type) {
		try {
			Class<?> raw = type.getRawClass();
			return (hasDefaultBinding(raw) && raw.isInstance(mapper.readValue("{}", type))) ? boundFields(mapper, type)
					: null;
		}
		catch (RuntimeException | LinkageError ex) {
			// If this matters, the round trip reports it.
			return null;
		}
	}

	private static @Nullable Map<Field, JavaType> boundFields(JsonMapper mapper, JavaType type) {
		ClassIntrospector writing = mapper.serializationConfig().classIntrospectorInstance();
		ClassIntrospector reading = mapper.deserializationConfig().classIntrospectorInstance();
		Map<String, AnnotatedMember> accessors = new HashMap<>();
		writing.introspectForSerialization(type, writing.introspectClassAnnotations(type))
			.findProperties()
			.stream()
			.filter(BeanPropertyDefinition::couldSerialize)
			.forEach((property) -> accessors.put(property.getName(), property.getAccessor()));
		Map<Field, JavaType> bound = new HashMap<>();
		for (BeanPropertyDefinition property : reading
			.introspectForDeserialization(type, reading.introspectClassAnnotations(type))
			.findProperties()) {
			AnnotatedMember mutator = property.getMutator();
			if (mutator != null) {
				AnnotatedMember accessor = accessors.remove(property.getName());
				Field field = target(mutator);
				JavaType read = (mutator instanceof AnnotatedMethod setter) ? setter.getParameterType(0)
						: mutator.getType();
				if (field == null || accessor == null || !field.equals(source(accessor))
						|| !accessor.getType().equals(read) || !StoredFields.open(field)
						|| bound.put(field, read) != null) {
					return null;
				}
			}
		}
		Set<Field> all = new HashSet<>();
		ReflectionUtils.doWithFields(type.getRawClass(), all::add, (field) -> !Modifier.isStatic(field.getModifiers()));
		// The remaining properties are computed. A reader skips them, which could fail
		// for other types, such as a number with too many digits.
		boolean skippable = accessors.values()
			.stream()
			.allMatch((computed) -> computed.getRawType().isPrimitive() || computed.getRawType() == String.class);
		return (skippable && all.equals(bound.keySet())) ? bound : null;
	}

	private static @Nullable Field source(AnnotatedMember accessor) {
		return (accessor.getMember() instanceof Method getter) ? FieldMoves.source(getter)
				: (Field) accessor.getMember();
	}

	private static @Nullable Field target(AnnotatedMember mutator) {
		int index = (mutator instanceof AnnotatedParameter parameter) ? parameter.getIndex() : 0;
		return (mutator.getMember() instanceof Executable code) ? FieldMoves.target(code, index)
				: (Field) mutator.getMember();
	}

	/**
	 * Returns whether neither an annotation nor a supertype changes how Jackson treats a
	 * class.
	 */
	static boolean hasDefaultBinding(Class<?> type) {
		if (StoredFields.isJdkClass(type) || type.isArray() || INFLUENTIAL.matcher(type.getName()).lookingAt()) {
			return false;
		}
		List<Executable> code = Stream
			.<Executable>concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
			.toList();
		Stream<AnnotatedElement> elements = Stream
			.of(Stream.of(type), Stream.of(type.getDeclaredFields()), code.stream(),
					code.stream().flatMap((one) -> Stream.of(one.getParameters())))
			.flatMap((some) -> some);
		return elements.flatMap((element) -> Stream.of(element.getDeclaredAnnotations()))
			// An annotation of the application can bundle Jackson's annotations.
			.flatMap((one) -> Stream.concat(Stream.of(one), Stream.of(one.annotationType().getAnnotations())))
			.map(Annotation::annotationType)
			.noneMatch((annotation) -> INFLUENTIAL.matcher(annotation.getName()).lookingAt())
				&& Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
					.allMatch((parent) -> NEUTRAL.contains(parent) || hasDefaultBinding(parent));
	}

}

package io.submarine.cluster.architecture;

import java.lang.annotation.Target;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Defines which types are public API, and describes their signatures as text.
 */
final class PublicApi {

	static final String PREFIX = "io.submarine.cluster.";

	private static final int MODIFIERS = Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC | Modifier.FINAL
			| Modifier.ABSTRACT;

	private PublicApi() {
	}

	static boolean contains(JavaClass type) {
		return type.getName().startsWith(PREFIX) && !type.getName().startsWith(PREFIX + "internal.")
				&& (type.getModifiers().contains(JavaModifier.PUBLIC)
						|| type.getModifiers().contains(JavaModifier.PROTECTED))
				&& type.getEnclosingClass().map(PublicApi::contains).orElse(true);
	}

	/**
	 * Returns whether a type belongs to the library but not to its API.
	 */
	static boolean hides(JavaClass type) {
		return type.getName().startsWith(PREFIX) && !contains(type);
	}

	/**
	 * Returns one line for the declaration of a type, and one for each visible member.
	 */
	static Stream<String> signatures(Class<?> type) {
		Stream<String> members = Stream
			.<Member[]>of(type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
			.flatMap(Stream::of)
			.filter((member) -> !member.isSynthetic()
					&& (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
			.filter((member) -> !member.getName().matches("equals|hashCode|toString"))
			.map(PublicApi::member)
			.sorted();
		return Stream.concat(Stream.of(declaration(type)), members)
			.map((line) -> type.getName().substring(PREFIX.length()) + ": " + line.strip());
	}

	private static String declaration(Class<?> type) {
		String kind = type.isInterface() ? " interface" : " class";
		Target target = type.getAnnotation(Target.class);
		return Modifier.toString(type.getModifiers() & MODIFIERS) + (type.isSealed() ? " sealed" : "") + kind
				+ variables(type)
				+ list(" extends ", Stream
					.concat(Stream.ofNullable(type.getAnnotatedSuperclass()), Stream.of(type.getAnnotatedInterfaces()))
					.map(PublicApi::name), "")
				+ ((target != null) ? " on " + Arrays.toString(target.value()) : "");
	}

	private static String member(Member member) {
		String modifiers = Modifier.toString(member.getModifiers() & MODIFIERS);
		if (member instanceof Field field) {
			boolean constant = Modifier.isStatic(field.getModifiers())
					&& (field.getType().isPrimitive() || field.getType() == String.class);
			return modifiers + " " + name(field.getAnnotatedType()) + " " + field.getName()
					+ (constant ? " = " + ReflectionUtils.getField(field, null) : "");
		}
		Executable code = (Executable) member;
		String parameters = "(" + names("", code.getAnnotatedParameterTypes()) + (code.isVarArgs() ? "...)" : ")")
				+ names(" throws ", code.getAnnotatedExceptionTypes());
		if (code instanceof Method method) {
			Object value = method.getDefaultValue();
			return modifiers + variables(code) + " " + name(method.getAnnotatedReturnType()) + " " + method.getName()
					+ parameters + ((value != null) ? " default '" + ObjectUtils.nullSafeToString(value) + "'" : "");
		}
		return modifiers + variables(code) + " new" + parameters;
	}

	private static String variables(GenericDeclaration declaration) {
		return list(" <", Stream.of(declaration.getTypeParameters())
			.map((variable) -> variable.getName() + names(" extends ", variable.getAnnotatedBounds())), ">");
	}

	/**
	 * Formats a type without {@code AnnotatedType.toString}, whose result depends on the
	 * Java version.
	 */
	private static String name(AnnotatedType type) {
		String name = type.getType().getTypeName();
		if (type instanceof AnnotatedParameterizedType generic) {
			name = ((ParameterizedType) type.getType()).getRawType().getTypeName()
					+ names("<", generic.getAnnotatedActualTypeArguments()) + ">";
		}
		return (type.isAnnotationPresent(Nullable.class) ? "@Nullable " : "") + name.replace("java.lang.", "");
	}

	private static String names(String prefix, AnnotatedType[] types) {
		return list(prefix, Stream.of(types).map(PublicApi::name), "");
	}

	private static String list(String prefix, Stream<String> items, String suffix) {
		String text = items.collect(Collectors.joining(", "));
		return text.isEmpty() ? "" : prefix + text + suffix;
	}

}

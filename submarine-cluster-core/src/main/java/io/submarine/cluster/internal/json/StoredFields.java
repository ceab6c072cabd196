package io.submarine.cluster.internal.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Learns which classes Jackson writes property by property, and which of their fields
 * must come back: all but the transient, the generated, and those that Jackson is told to
 * ignore.
 */
final class StoredFields extends ValueSerializerModifier {

	private static final long serialVersionUID = 1L;

	private final transient Map<Class<?>, List<Field>> fields = new ConcurrentHashMap<>();

	/**
	 * Null if the class was not written yet, has its own serializer, or is of the JDK.
	 */
	@Nullable List<Field> of(Class<?> type) {
		return this.fields.get(type);
	}

	@Override
	public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
			List<BeanPropertyWriter> properties) {
		Class<?> type = bean.getBeanClass();
		if (!isOfTheJdk(type)) {
			Set<String> ignored = ignored(config, bean.getClassInfo());
			List<Field> stored = new ArrayList<>();

			ReflectionUtils.doWithFields(type, stored::add,
					(field) -> isState(field) && !ignored.contains(field.getName())
							&& !isOfTheJdk(field.getDeclaringClass()) && field.trySetAccessible());
			this.fields.put(type, List.copyOf(stored));
		}
		return properties;
	}

	/** Compilers and Hibernate give their fields names with '$'. */
	static boolean isState(Field field) {
		return !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())
				&& !field.getName().contains("$");
	}

	static boolean isOfTheJdk(Class<?> type) {
		return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
	}

	private static Set<String> ignored(SerializationConfig config, AnnotatedClass type) {
		AnnotationIntrospector annotations = config.getAnnotationIntrospector();
		Set<String> names = new HashSet<>();
		var listed = config.getDefaultPropertyIgnorals(type.getRawType(), type);
		if (listed != null) {
			names.addAll(listed.getIgnored());
		}
		for (AnnotatedField field : type.fields()) {
			if (annotations.hasIgnoreMarker(config, field)) {
				names.add(field.getName());
			}
		}
		for (AnnotatedMethod method : type.memberMethods()) {
			if (annotations.hasIgnoreMarker(config, method)) {
				names.add(method.getName());
				names.add(StringUtils.uncapitalizeAsProperty(method.getName().replaceFirst("^(get|set|is)", "")));
			}
		}
		return names;
	}

}

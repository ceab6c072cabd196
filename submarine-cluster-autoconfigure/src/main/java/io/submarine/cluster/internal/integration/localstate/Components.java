package io.submarine.cluster.internal.integration.localstate;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The objects that the checks inspect. These are the singleton beans that already exist,
 * and the objects inside Spring Security's filter chains, most of which are not beans.
 * Types and members are looked up by name, so the library does not depend on the
 * inspected libraries. This class is not thread-safe.
 */
final class Components {

	static final String SECURITY = "org.springframework.security.";

	private static final Logger logger = Loggers.get(LocalStateReport.class);

	private final ConfigurableListableBeanFactory factory;

	private final Map<String, Object> beans = new LinkedHashMap<>();

	private final Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());

	private final Map<String, Optional<Class<?>>> types = new HashMap<>();

	Components(ConfigurableListableBeanFactory factory) {
		this.factory = factory;
		for (String name : factory.getSingletonNames()) {
			Object bean = factory.getSingleton(name);
			// Store the innermost target of a proxy.
			while (bean != null) {
				this.beans.put(name, bean);
				bean = AopProxyUtils.getSingletonTarget(bean);
			}
		}
		this.beans.values()
			.stream()
			.filter((bean) -> is(bean, SECURITY + "web.SecurityFilterChain")
					|| is(bean, SECURITY + "web.server.SecurityWebFilterChain"))
			.forEach(this::addSecurityObjects);
		this.all.addAll(this.beans.values());
	}

	/**
	 * Follows the fields that Spring Security's classes declare. Maps are skipped,
	 * because they hold the data of users instead of configuration.
	 */
	private void addSecurityObjects(@Nullable Object object) {
		if (object == null || !this.all.add(object)) {
			return;
		}
		if (object instanceof List<?> list) {
			Stream.of(list.toArray()).forEach(this::addSecurityObjects);
		}
		for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
			for (Field field : securityFields(type)) {
				if (Modifier.isStatic(field.getModifiers())) {
					continue;
				}
				if (field.trySetAccessible()) {
					addSecurityObjects(ReflectionUtils.getField(field, object));
				}
				else {
					logger.warn("Cannot read the field {}, so the report of local state may be incomplete. "
							+ "Open its package to the library.", field);
				}
			}
		}
	}

	private static List<Field> securityFields(Class<?> type) {
		try {
			return type.getName().startsWith(SECURITY) ? List.of(type.getDeclaredFields()) : List.of();
		}
		catch (LinkageError ex) {
			// A field refers to an optional module that the application does not use.
			return List.of();
		}
	}

	Map<String, Object> beans() {
		return this.beans;
	}

	/**
	 * Returns the names of the beans that match the condition.
	 */
	Stream<String> names(Predicate<Object> condition) {
		return this.beans.entrySet().stream().filter((bean) -> condition.test(bean.getValue())).map(Map.Entry::getKey);
	}

	Stream<Object> ofType(String type) {
		return load(type).stream().flatMap((loaded) -> this.all.stream().filter(loaded::isInstance));
	}

	<T> Stream<T> ofType(Class<T> type) {
		return this.all.stream().filter(type::isInstance).map(type::cast);
	}

	/**
	 * Returns the beans into which a bean of the given type was injected.
	 */
	Stream<Map.Entry<String, Object>> dependents(String type) {
		List<String> names = names((bean) -> is(bean, type))
			.flatMap((name) -> Stream.of(this.factory.getDependentBeans(name)))
			.toList();
		return this.beans.entrySet().stream().filter((bean) -> names.contains(bean.getKey()));
	}

	/**
	 * Returns whether a bean of the given type is defined, even if it is lazy and has not
	 * been created yet.
	 */
	boolean defines(String type) {
		return load(type).filter((loaded) -> this.factory.getBeanNamesForType(loaded, true, false).length > 0)
			.isPresent();
	}

	ResolvableType declaredType(String bean) {
		return this.factory.containsBeanDefinition(bean)
				? this.factory.getMergedBeanDefinition(bean).getResolvableType() : ResolvableType.NONE;
	}

	boolean definesScope(String scope) {
		return Stream.of(this.factory.getBeanDefinitionNames())
			.anyMatch((name) -> scope.equals(this.factory.getBeanDefinition(name).getScope()));
	}

	boolean has(String... types) {
		return Stream.of(types).flatMap(this::ofType).findAny().isPresent();
	}

	/**
	 * Reads a property from each object of a type, as described for {@link #read}.
	 */
	Stream<Object> values(String type, String path) {
		return ofType(type).flatMap((object) -> read(object, path));
	}

	boolean is(Object object, String type) {
		return load(type).filter((loaded) -> loaded.isInstance(object)).isPresent();
	}

	private Optional<Class<?>> load(String type) {
		ClassLoader loader = this.factory.getBeanClassLoader();
		return this.types.computeIfAbsent(type, (name) -> {
			if (ClassUtils.isPresent(name, loader)) {
				return Optional.of(ClassUtils.resolveClassName(name, loader));
			}
			if (name.startsWith(SECURITY) && !exists(name, ".class") && exists(ClassUtils.getPackageName(name), "/")) {
				logger.warn("This Spring Security version does not contain the class {}, so the report of local "
						+ "state may be incomplete. Upgrade the library to a version that supports it.", name);
			}
			return Optional.empty();
		});
	}

	private boolean exists(String name, String suffix) {
		return new ClassPathResource(ClassUtils.convertClassNameToResourcePath(name) + suffix,
				this.factory.getBeanClassLoader())
			.exists();
	}

	/**
	 * Resolves the placeholders and expressions in an annotation attribute.
	 */
	@Nullable String resolve(String text) {
		return new EmbeddedValueResolver(this.factory).resolveStringValue(text);
	}

	/**
	 * Follows a path of method or field names that are separated by dots. A collection
	 * contributes each of its elements, and {@code null} contributes nothing.
	 */
	static Stream<Object> read(Object object, String path) {
		String[] names = path.split("\\.", 2);
		Object value = member(object, names[0]);
		Stream<Object> values = (value instanceof Collection<?> elements) ? Stream.of(elements.toArray())
				: Stream.ofNullable(value);
		return (names.length == 1) ? values : values.flatMap((next) -> read(next, names[1]));
	}

	private static @Nullable Object member(Object object, String name) {
		Method method = ReflectionUtils.findMethod(object.getClass(), name);
		if (method != null) {
			ReflectionUtils.makeAccessible(method);
			return ReflectionUtils.invokeMethod(method, object);
		}
		Field field = Objects.requireNonNull(ReflectionUtils.findField(object.getClass(), name),
				() -> object.getClass().getName() + " has no member " + name);
		ReflectionUtils.makeAccessible(field);
		return ReflectionUtils.getField(field, object);
	}

}

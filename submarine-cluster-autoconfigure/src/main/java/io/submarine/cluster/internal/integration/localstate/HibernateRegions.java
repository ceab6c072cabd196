package io.submarine.cluster.internal.integration.localstate;

import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.springframework.core.annotation.MergedAnnotations;

/**
 * Finds the names of Hibernate's cache regions. The names are also derived from the
 * entities, because applications that create those caches themselves continue to do so
 * after the second-level cache has been turned off.
 */
final class HibernateRegions {

	private static final String FACTORY = "org.hibernate.SessionFactory";

	private HibernateRegions() {
	}

	static Stream<Object> factories(Components components) {
		return Stream
			.concat(components.ofType(FACTORY), components.values(
					"org.springframework.orm.jpa.AbstractEntityManagerFactoryBean", "getNativeEntityManagerFactory"))
			.filter((factory) -> components.is(factory, FACTORY));
	}

	static List<String> names(Components components) {
		return factories(components).flatMap(HibernateRegions::namesOfFactory).toList();
	}

	static Stream<String> namesOfFactory(Object factory) {
		List<Object> names = new ArrayList<>(
				List.of("default-update-timestamps-region", "default-query-results-region"));
		Components.read(factory, "getCache.getCacheRegionNames").forEach(names::add);
		Components.read(factory, "getMetamodel.getEntities")
			.flatMap(HibernateRegions::namesOfEntity)
			.forEach(names::add);
		String prefix = Components.read(factory, "getProperties")
			.flatMap((properties) -> Stream.ofNullable(((Map<?, ?>) properties).get("hibernate.cache.region_prefix")))
			.map(Object::toString)
			.filter((value) -> !value.isBlank())
			.map((value) -> value + ".")
			.findAny()
			.orElse("");
		return names.stream().map((name) -> prefix + name);
	}

	private static Stream<String> namesOfEntity(Object entity) {
		List<String> names = new ArrayList<>();
		Components.read(entity, "getJavaType").map((type) -> ((Class<?>) type).getName()).forEach((type) -> {
			names.add(type);
			names.add(type + "##NaturalId");
			Components.read(entity, "getPluralAttributes.getName").forEach((name) -> names.add(type + "." + name));
		});
		Stream
			.concat(Components.read(entity, "getJavaType"),
					Components.read(entity, "getPluralAttributes.getJavaMember"))
			.filter(AnnotatedElement.class::isInstance)
			.forEach((element) -> MergedAnnotations.from((AnnotatedElement) element)
				.get("org.hibernate.annotations.Cache")
				.getValue("region", String.class)
				.ifPresent(names::add));
		return names.stream();
	}

}

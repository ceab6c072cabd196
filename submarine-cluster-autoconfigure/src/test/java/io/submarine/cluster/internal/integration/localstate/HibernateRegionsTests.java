package io.submarine.cluster.internal.integration.localstate;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the region prefix with a fake session factory. The compatibility tests use a real
 * session factory, but do not set a prefix.
 */
class HibernateRegionsTests {

	@Test
	void cacheRegionNamesIncludeTheConfiguredHibernateRegionPrefix() {
		Model model = new Model(List.of(new Entity(String.class, List.of())));
		Map<String, String> properties = Map.of("hibernate.cache.region_prefix", "shop");
		Factory factory = new Factory(new Regions(List.of("colors")), model, properties);
		List<String> names = HibernateRegions.namesOfFactory(factory).toList();
		assertThat(names).contains("shop.colors", "shop.java.lang.String", "shop.default-query-results-region");
	}

	record Factory(Regions getCache, Model getMetamodel, Map<String, String> getProperties) {
	}

	record Regions(List<String> getCacheRegionNames) {
	}

	record Model(List<Entity> getEntities) {
	}

	record Entity(Class<?> getJavaType, List<Object> getPluralAttributes) {
	}

}

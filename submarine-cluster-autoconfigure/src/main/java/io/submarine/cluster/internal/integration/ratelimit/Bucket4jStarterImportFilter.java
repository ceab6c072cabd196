package io.submarine.cluster.internal.integration.ratelimit;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ResourceLoaderAware;
import org.springframework.core.io.ResourceLoader;

/**
 * Omits the servlet filters of Bucket4j's starter in a WebFlux application, where they
 * have no effect. If the Servlet API is present, the backend for {@code @RateLimiting}
 * would otherwise activate them, and their bean names would collide with the names of the
 * reactive filters.
 */
final class Bucket4jStarterImportFilter implements AutoConfigurationImportFilter, ResourceLoaderAware {

	private static final String SERVLET_FILTERS = "com.giffing.bucket4j.spring.boot.starter.config.filter.servlet.Bucket4JAutoConfigurationServletFilter";

	private boolean reactive;

	@Override
	public void setResourceLoader(ResourceLoader context) {
		this.reactive = context instanceof ReactiveWebApplicationContext;
	}

	@Override
	public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
		boolean[] matches = new boolean[candidates.length];
		for (int i = 0; i < candidates.length; i++) {
			matches[i] = !(this.reactive && SERVLET_FILTERS.equals(candidates[i]));
		}
		return matches;
	}

}

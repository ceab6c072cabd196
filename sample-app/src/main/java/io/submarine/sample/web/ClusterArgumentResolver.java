package io.submarine.sample.web;

import io.submarine.cluster.Cluster;
import io.submarine.sample.cluster.Clusters;
import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/**
 * Resolves handler method parameters of type {@link Cluster} to the cluster named by the
 * {@code cluster} query parameter, or to the primary cluster if that parameter is absent.
 */
final class ClusterArgumentResolver implements HandlerMethodArgumentResolver {

	private final Clusters clusters;

	ClusterArgumentResolver(Clusters clusters) {
		this.clusters = clusters;
	}

	@Override
	public boolean supportsParameter(MethodParameter parameter) {
		return parameter.getParameterType() == Cluster.class;
	}

	@Override
	public Cluster resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
			NativeWebRequest request, @Nullable WebDataBinderFactory binderFactory) {
		String name = request.getParameter("cluster");
		if (name == null || name.isEmpty()) {
			return this.clusters.primary();
		}
		Cluster access = this.clusters.find(name);
		if (access == null) {
			throw new BadRequestException(
					"This instance does not belong to a cluster named '%s'. The available clusters are %s."
						.formatted(name, this.clusters.names()),
					null);
		}
		return access;
	}

}

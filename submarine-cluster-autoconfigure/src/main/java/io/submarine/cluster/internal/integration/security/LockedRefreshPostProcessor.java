package io.submarine.cluster.internal.integration.security;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.session.TokenRefreshLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProvider;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientProvider;
import org.springframework.security.oauth2.client.web.DefaultOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.web.DefaultReactiveOAuth2AuthorizedClientManager;
import org.springframework.util.ReflectionUtils;

/**
 * Makes Spring Security's authorized client managers refresh tokens under a cluster lock.
 * It finds the managers that are beans, and those inside a {@code RestClient}, a
 * {@code WebClient} or a custom manager.
 * <p>
 * The managers are final classes that applications and Spring Security's test support
 * access by type, so they cannot be proxied. This class decorates their providers
 * instead, which have no getters, so it reads private fields. It warns if one of those
 * fields is missing, and {@link RequestTokens} warns about the refreshes of a manager
 * that was not found. {@link TokenRefreshLock} is the alternative without reflection.
 */
final class LockedRefreshPostProcessor implements BeanPostProcessor {

	private static final String CLIENT = "org.springframework.security.oauth2.client.";

	private static final List<String> CONTAINERS = List.of(CLIENT + "web.client.", CLIENT + "web.reactive.function.",
			"org.springframework.web.client.DefaultRestClient",
			"org.springframework.web.reactive.function.client.DefaultWebClient");

	/** The providers that never use a refresh token, without the package name. */
	private static final List<String> OTHER_GRANTS = List.of("AuthorizationCode", "ClientCredentials", "JwtBearer",
			"TokenExchange");

	private static final String REMEDY = "Pass the provider of that manager to the protect method of the "
			+ "TokenRefreshLock or ReactiveTokenRefreshLock bean, and set the result on the manager.";

	private static final Logger logger = Loggers.get(LockedRefreshPostProcessor.class);

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		visit(bean, name, Collections.newSetFromMap(new IdentityHashMap<>()));
		return bean;
	}

	private static void visit(Object object, String bean, Set<Object> visited) {
		if (!visited.add(object)) {
			return;
		}
		if (object instanceof DefaultOAuth2AuthorizedClientManager manager) {
			provider(manager, OAuth2AuthorizedClientProvider.class, bean)
				.ifPresent((provider) -> clockSkew(provider, bean)
					.ifPresent((skew) -> manager.setAuthorizedClientProvider(new LockedRefresh(provider, skew))));
		}
		else if (object instanceof DefaultReactiveOAuth2AuthorizedClientManager manager) {
			provider(manager, ReactiveOAuth2AuthorizedClientProvider.class, bean)
				.ifPresent((provider) -> clockSkew(provider, bean).ifPresent(
						(skew) -> manager.setAuthorizedClientProvider(new ReactiveLockedRefresh(provider, skew))));
		}
		else if (object instanceof OAuth2AuthorizedClientManager
				|| object instanceof ReactiveOAuth2AuthorizedClientManager
				|| CONTAINERS.stream().anyMatch(object.getClass().getName()::startsWith)) {
			contents(object).forEach((value) -> visit(value, bean, visited));
		}
	}

	/** Returns the provider of a manager. A mock has the field, but no provider. */
	static <T> Optional<T> provider(Object manager, Class<T> type, String bean) {
		Field field = ReflectionUtils.findField(manager.getClass(), "authorizedClientProvider", type);
		if (field == null || !field.trySetAccessible()) {
			logger.warn("Cannot add a cluster lock to the authorized client manager in the bean '{}', because the "
					+ "library cannot read its provider in this Spring Security version. Parallel requests can "
					+ "use the same refresh token twice. {}", bean, REMEDY);
			return Optional.empty();
		}
		return Optional.ofNullable(type.cast(ReflectionUtils.getField(field, manager)));
	}

	/**
	 * Returns how early a provider refreshes tokens, or nothing if it never does so
	 * without the lock.
	 */
	private static Optional<Duration> clockSkew(Object provider, String bean) {
		String type = provider.getClass().getName();
		if (provider instanceof LockedRefresh || provider instanceof ReactiveLockedRefresh
				|| OTHER_GRANTS.stream().anyMatch((grant) -> type.startsWith(CLIENT + grant))) {
			return Optional.empty();
		}
		if (type.startsWith(CLIENT + "RefreshToken") && field(provider, "clockSkew") instanceof Duration skew) {
			return Optional.of(skew);
		}
		if (type.startsWith(CLIENT + "Delegating")
				&& field(provider, "authorizedClientProviders") instanceof List<?> delegates) {
			return delegates.stream()
				.flatMap((delegate) -> clockSkew(delegate, bean).stream())
				.max(Comparator.naturalOrder());
		}
		logger.warn("Cannot determine when the provider {} of the authorized client manager in the bean '{}' "
				+ "refreshes OAuth2 tokens. A refresh is protected by a cluster lock only from {} seconds before "
				+ "the access token expires, so an earlier refresh can use the same refresh token twice. {}", type,
				bean, RequestTokens.DEFAULT_CLOCK_SKEW.toSeconds(), REMEDY);
		return Optional.of(RequestTokens.DEFAULT_CLOCK_SKEW);
	}

	private static @Nullable Object field(Object object, String name) {
		Field field = ReflectionUtils.findField(object.getClass(), name);
		return (field != null && field.trySetAccessible()) ? ReflectionUtils.getField(field, object) : null;
	}

	/** Returns the objects that an object holds in its fields or in lists. */
	private static Stream<Object> contents(Object object) {
		List<Object> values = new ArrayList<>();
		ReflectionUtils.doWithFields(object.getClass(), (field) -> values.add(field.get(object)),
				(field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
		return values.stream()
			.<Object>flatMap((value) -> (value instanceof List<?> list) ? list.stream() : Stream.ofNullable(value));
	}

}

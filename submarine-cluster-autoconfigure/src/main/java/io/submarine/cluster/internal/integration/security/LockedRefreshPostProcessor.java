package io.submarine.cluster.internal.integration.security;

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
 * instead, which have no getters. If a later Spring Security version changes those
 * classes, {@link RequestTokens} warns about the refreshes that happen without the lock.
 */
final class LockedRefreshPostProcessor implements BeanPostProcessor {

	private static final String CLIENT = "org.springframework.security.oauth2.client.";

	private static final List<String> CONTAINERS = List.of(CLIENT + "web.client.", CLIENT + "web.reactive.function.",
			"org.springframework.web.client.DefaultRestClient",
			"org.springframework.web.reactive.function.client.DefaultWebClient");

	/** Covers the time between our check of the expiry and the provider's check. */
	private static final Duration MARGIN = Duration.ofSeconds(2);

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		visit(bean, Collections.newSetFromMap(new IdentityHashMap<>()));
		return bean;
	}

	private static void visit(Object object, Set<Object> visited) {
		if (!visited.add(object)) {
			return;
		}
		if (object instanceof DefaultOAuth2AuthorizedClientManager manager) {
			fields(manager, OAuth2AuthorizedClientProvider.class)
				.filter((provider) -> !(provider instanceof LockedRefresh))
				.forEach((provider) -> clockSkew(provider).ifPresent(
						(skew) -> manager.setAuthorizedClientProvider(new LockedRefresh(provider, skew.plus(MARGIN)))));
		}
		else if (object instanceof DefaultReactiveOAuth2AuthorizedClientManager manager) {
			fields(manager, ReactiveOAuth2AuthorizedClientProvider.class)
				.filter((provider) -> !(provider instanceof ReactiveLockedRefresh))
				.forEach((provider) -> clockSkew(provider).ifPresent((skew) -> manager
					.setAuthorizedClientProvider(new ReactiveLockedRefresh(provider, skew.plus(MARGIN)))));
		}
		else if (object instanceof OAuth2AuthorizedClientManager
				|| object instanceof ReactiveOAuth2AuthorizedClientManager
				|| CONTAINERS.stream().anyMatch(object.getClass().getName()::startsWith)) {
			fields(object, Object.class).forEach((value) -> visit(value, visited));
		}
	}

	/** Returns how early a provider refreshes tokens, or nothing if it never does. */
	private static Optional<Duration> clockSkew(Object provider) {
		String type = provider.getClass().getName();
		if (type.startsWith(CLIENT + "RefreshToken")) {
			return fields(provider, Duration.class).findFirst();
		}
		if (type.startsWith(CLIENT + "Delegating")) {
			return fields(provider, Object.class).flatMap((delegate) -> clockSkew(delegate).stream())
				.max(Comparator.naturalOrder());
		}
		return type.startsWith(CLIENT) ? Optional.empty() : Optional.of(RequestTokens.DEFAULT_CLOCK_SKEW);
	}

	/** Returns the objects of a type that an object holds in its fields or in lists. */
	private static <T> Stream<T> fields(Object object, Class<T> type) {
		List<Object> values = new ArrayList<>();
		ReflectionUtils.doWithFields(object.getClass(), (field) -> values.add(field.get(object)),
				(field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
		return values.stream()
			.<Object>flatMap((value) -> (value instanceof List<?> list) ? list.stream() : Stream.ofNullable(value))
			.filter(type::isInstance)
			.map(type::cast);
	}

}

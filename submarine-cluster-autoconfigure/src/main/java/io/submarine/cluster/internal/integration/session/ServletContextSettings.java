package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

import jakarta.servlet.ServletContext;
import jakarta.servlet.SessionCookieConfig;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.session.web.http.DefaultCookieSerializer;

/**
 * Applies the session settings that the application's initializers and listeners make on
 * the {@link ServletContext}, which Spring Boot does not pass to Spring Session. Each
 * setting is compared with its value before those initializers, because the defaults of
 * the containers differ from each other and from those of Spring Session.
 */
final class ServletContextSettings implements SmartInitializingSingleton {

	private final List<Runnable> comparisons = new ArrayList<>();

	private final SessionStore store;

	private final boolean hasSpringSessionTimeout;

	private final ObjectProvider<DefaultCookieSerializer> cookies;

	ServletContextSettings(SessionStore store, boolean hasSpringSessionTimeout,
			ObjectProvider<DefaultCookieSerializer> cookies) {
		this.store = store;
		this.hasSpringSessionTimeout = hasSpringSessionTimeout;
		this.cookies = cookies;
	}

	/** Must run before the initializers of the application. */
	void rememberDefaults(ServletContext context) {
		if (!this.hasSpringSessionTimeout) {
			follow(context::getSessionTimeout, (minutes) -> this.store.defaultTimeout = (minutes > 0)
					? Duration.ofMinutes(minutes) : SessionRecord.NO_TIMEOUT);
		}
		SessionCookieConfig cookie = context.getSessionCookieConfig();
		followCookie(cookie::getName, DefaultCookieSerializer::setCookieName);
		followCookie(cookie::getDomain, DefaultCookieSerializer::setDomainName);
		followCookie(cookie::getPath, DefaultCookieSerializer::setCookiePath);
		followCookie(cookie::getMaxAge, DefaultCookieSerializer::setCookieMaxAge);
		followCookie(cookie::isSecure, DefaultCookieSerializer::setUseSecureCookie);
		followCookie(cookie::isHttpOnly, DefaultCookieSerializer::setUseHttpOnlyCookie);
		followCookie(() -> cookie.getAttribute("SameSite"), DefaultCookieSerializer::setSameSite);
		followCookie(() -> cookie.getAttribute("Partitioned"),
				(serializer, value) -> serializer.setPartitioned(!"false".equalsIgnoreCase(value)));
	}

	private <T> void followCookie(Supplier<@Nullable T> setting, BiConsumer<DefaultCookieSerializer, T> setter) {
		follow(setting, (value) -> this.cookies.ifUnique((serializer) -> setter.accept(serializer, value)));
	}

	private <T> void follow(Supplier<@Nullable T> setting, Consumer<T> target) {
		T before = setting.get();
		this.comparisons.add(() -> {
			T after = setting.get();
			if (after != null && !after.equals(before)) {
				target.accept(after);
			}
		});
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.comparisons.forEach(Runnable::run);
	}

}

package io.submarine.cluster.internal.integration.security;

import io.submarine.cluster.internal.support.concurrent.Loggers;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.util.ClassUtils;

/**
 * Warns if the session cookie breaks SAML logins. The identity provider returns the user
 * with a cross-site POST request, and Spring Security needs the session to validate that
 * request.
 *
 * @param beans the application's beans
 */
record SamlCookieCheck(ListableBeanFactory beans) implements SmartInitializingSingleton {

	static final String FILTER = "org.springframework.security.saml2.provider.service.web.authentication.Saml2WebSsoAuthenticationFilter";

	@Override
	public void afterSingletonsInstantiated() {
		if (!(this.beans.getBeanProvider(CookieSerializer.class)
			.getIfUnique() instanceof DefaultCookieSerializer cookies) || !usesSaml()) {
			return;
		}
		// The property is not sufficient, because a bean can also set the attribute.
		DirectFieldAccessor fields = new DirectFieldAccessor(cookies);
		if (fields.isReadableProperty("sameSite") && fields.getPropertyValue("sameSite") instanceof String sameSite
				&& !sameSite.equalsIgnoreCase("None")) {
			Loggers.get(SamlCookieCheck.class)
				.warn("The application uses SAML, but its session cookie has the attribute SameSite={}. "
						+ "Browsers do not send that cookie with the response of an identity provider on another site, so such logins fail. "
						+ "Set server.servlet.session.cookie.same-site=none and server.servlet.session.cookie.secure=true, "
						+ "or make the same changes in your CookieSerializer bean if you have one.", sameSite);
		}
	}

	private boolean usesSaml() {
		Class<?> filter = ClassUtils.resolveClassName(FILTER, null);
		return this.beans.getBeanProvider(SecurityFilterChain.class)
			.stream()
			.flatMap((chain) -> chain.getFilters().stream())
			.anyMatch(filter::isInstance);
	}

}

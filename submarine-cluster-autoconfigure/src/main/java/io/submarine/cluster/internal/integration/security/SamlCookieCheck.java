package io.submarine.cluster.internal.integration.security;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.CookieSerializer.CookieValue;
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

	private static final Pattern SAME_SITE = Pattern.compile("; SameSite=([^;]+)");

	@Override
	public void afterSingletonsInstantiated() {
		if (!(this.beans.getBeanProvider(CookieSerializer.class)
			.getIfUnique() instanceof DefaultCookieSerializer cookies) || !usesSaml()) {
			return;
		}
		Matcher attribute = SAME_SITE.matcher(sampleHeader(cookies));
		String sameSite = attribute.find() ? attribute.group(1) : "None";
		if (!sameSite.equalsIgnoreCase("None")) {
			Loggers.get(SamlCookieCheck.class)
				.warn("The application uses SAML, but its session cookie has the attribute SameSite={}. "
						+ "Browsers do not send that cookie with the response of an identity provider on another site, so such logins fail. "
						+ "Set server.servlet.session.cookie.same-site=none and server.servlet.session.cookie.secure=true, "
						+ "or make the same changes in your CookieSerializer bean if you have one.", sameSite);
		}
	}

	/**
	 * Lets the serializer write a cookie, because it has no getters. The property is not
	 * sufficient, because a bean can also set the attribute.
	 */
	private static String sampleHeader(CookieSerializer cookies) {
		StringBuilder header = new StringBuilder();
		HttpServletResponse response = new HttpServletResponseWrapper(stub(HttpServletResponse.class)) {

			@Override
			public void addHeader(String name, String value) {
				header.append(value);
			}

		};
		try {
			cookies.writeCookieValue(new CookieValue(stub(HttpServletRequest.class), response, "sample"));
		}
		catch (RuntimeException ex) {
			Loggers.get(SamlCookieCheck.class)
				.warn("Cannot check whether the session cookie works with SAML, because the CookieSerializer "
						+ "needs a real request. Ensure that the cookie has the attribute SameSite=None. Cause: {}",
						ex.toString());
		}
		return header.toString();
	}

	/** Returns an object whose methods return an empty string, false or null. */
	private static <T> T stub(Class<T> type) {
		Map<Class<?>, Object> results = Map.of(String.class, "", boolean.class, false);
		return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type },
				(proxy, method, arguments) -> results.get(method.getReturnType())));
	}

	private boolean usesSaml() {
		Class<?> filter = ClassUtils.resolveClassName(FILTER, null);
		return this.beans.getBeanProvider(SecurityFilterChain.class)
			.stream()
			.flatMap((chain) -> chain.getFilters().stream())
			.anyMatch(filter::isInstance);
	}

}

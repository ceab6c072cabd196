package io.submarine.sample.web;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.util.UriUtils;

/**
 * Resolves {@link Key} parameters from the raw request URI. A {@code @PathVariable} is
 * not suitable, because Spring drops the text after a semicolon and replaces bytes that
 * are not valid UTF-8. Two different paths could then refer to the same key.
 */
final class KeyArgumentResolver implements HandlerMethodArgumentResolver {

	@Override
	public boolean supportsParameter(MethodParameter parameter) {
		return parameter.hasParameterAnnotation(Key.class);
	}

	@Override
	public String resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
			NativeWebRequest webRequest, @Nullable WebDataBinderFactory binderFactory) {
		Key annotation = parameter.getParameterAnnotation(Key.class);
		HttpServletRequest request = webRequest.getNativeRequest(HttpServletRequest.class);
		if (annotation == null || request == null) {
			throw new IllegalStateException("Resolving a key requires a @Key parameter and a servlet request");
		}
		String path = request.getRequestURI().substring(request.getContextPath().length());
		int start = path.indexOf(annotation.after());
		return decode((start >= 0) ? path.substring(start + annotation.after().length()) : "");
	}

	private static String decode(String path) {
		try {
			byte[] bytes = UriUtils.decode(path, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
			return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
		}
		catch (CharacterCodingException | IllegalArgumentException ex) {
			throw new BadRequestException("The key in the request path is not valid percent-encoded UTF-8: " + path,
					ex);
		}
	}

}

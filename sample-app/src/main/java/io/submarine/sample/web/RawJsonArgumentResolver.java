package io.submarine.sample.web;

import java.io.IOException;
import java.io.InputStream;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/**
 * Resolves handler method parameters of type {@link RawJson} from the request body. The
 * content type is ignored, because {@code curl -d} declares form data by default.
 * <p>
 * The {@code RawJson} parameter must be the first parameter of the handler method.
 * Otherwise, looking up a request parameter could make the servlet container consume the
 * body as form data.
 */
final class RawJsonArgumentResolver implements HandlerMethodArgumentResolver {

	/**
	 * The maximum size of a request body. It is larger than the largest transaction that
	 * the library's default limits allow.
	 */
	static final int MAX_BYTES = 16 * 1024 * 1024;

	@Override
	public boolean supportsParameter(MethodParameter parameter) {
		return parameter.getParameterType() == RawJson.class;
	}

	@Override
	public RawJson resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
			NativeWebRequest webRequest, @Nullable WebDataBinderFactory binderFactory) throws IOException {
		HttpServletRequest request = webRequest.getNativeRequest(HttpServletRequest.class);
		if (request == null) {
			throw new IllegalStateException("Reading the request body requires a servlet request");
		}
		if (request.getContentLengthLong() > MAX_BYTES) {
			throw new BodyTooLargeException(MAX_BYTES);
		}
		InputStream body = request.getInputStream();
		byte[] bytes = body.readNBytes(MAX_BYTES + 1);
		if (bytes.length > MAX_BYTES) {
			throw new BodyTooLargeException(MAX_BYTES);
		}
		return RawJson.parse(bytes);
	}

}

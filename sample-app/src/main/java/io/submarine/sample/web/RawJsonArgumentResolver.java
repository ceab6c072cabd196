package io.submarine.sample.web;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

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

	private static final int SMALL_BYTES = 2 * 1024 * 1024;

	/**
	 * Admits one large body at a time. Decoding needs several times the size of a body,
	 * so a few concurrent requests could otherwise fill the heap.
	 */
	private final Semaphore large = new Semaphore(1, true);

	@Override
	public boolean supportsParameter(MethodParameter parameter) {
		return parameter.getParameterType() == RawJson.class;
	}

	@Override
	public RawJson resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
			NativeWebRequest webRequest, @Nullable WebDataBinderFactory binderFactory)
			throws IOException, InterruptedException {
		HttpServletRequest request = webRequest.getNativeRequest(HttpServletRequest.class);
		if (request == null) {
			throw new IllegalStateException("Reading the request body requires a servlet request");
		}
		checkSize(request.getContentLengthLong());
		InputStream body = request.getInputStream();
		byte[] start = body.readNBytes(SMALL_BYTES);
		return (start.length < SMALL_BYTES) ? RawJson.parse(start)
				: readLarge(new SequenceInputStream(new ByteArrayInputStream(start), body));
	}

	private RawJson readLarge(InputStream body) throws IOException, InterruptedException {
		if (!this.large.tryAcquire(1, TimeUnit.SECONDS)) {
			throw new UnavailableException(("The server is reading another request body of at least %s bytes, "
					+ "and reads only one such body at a time. Try again.")
				.formatted(SMALL_BYTES));
		}
		try {
			byte[] bytes = body.readNBytes(MAX_BYTES + 1);
			checkSize(bytes.length);
			return RawJson.parse(bytes);
		}
		finally {
			this.large.release();
		}
	}

	private static void checkSize(long bytes) {
		if (bytes > MAX_BYTES) {
			throw new TooLargeException("The request body exceeds the limit of %s bytes".formatted(MAX_BYTES));
		}
	}

}

package io.submarine.sample.web;

import java.util.Arrays;
import java.util.Set;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.TypeMismatchException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.context.request.async.AsyncRequestTimeoutException;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

/**
 * Converts every exception to an RFC 9457 problem detail. For write requests, the problem
 * detail has an additional {@code outcome} field, which is {@code NOT_APPLIED} if the
 * change was definitely not applied and {@code UNKNOWN} if it may have been applied.
 */
@RestControllerAdvice
class ProblemAdvice extends ResponseEntityExceptionHandler {

	private static final Logger log = LoggerFactory.getLogger(ProblemAdvice.class);

	private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

	@ExceptionHandler
	ResponseEntity<Object> clusterFailed(ClusterException ex, WebRequest request) {
		return answer(problem(status(ex), ex), ex instanceof OutcomeUnknownException, new HttpHeaders(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> badRequest(BadRequestException ex, WebRequest request) {
		return answer(problem(HttpStatus.BAD_REQUEST, ex), false, new HttpHeaders(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> notFound(NotFoundException ex, WebRequest request) {
		return answer(problem(HttpStatus.NOT_FOUND, ex), false, ex.headers(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> conflict(ConflictException ex, WebRequest request) {
		ProblemDetail problem = problem(HttpStatus.PRECONDITION_FAILED, ex);
		ex.details().forEach(problem::setProperty);
		return answer(problem, false, new HttpHeaders(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> tooLarge(TooLargeException ex, WebRequest request) {
		return answer(problem(HttpStatus.CONTENT_TOO_LARGE, ex), false, new HttpHeaders(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> unavailable(UnavailableException ex, WebRequest request) {
		return answer(problem(HttpStatus.SERVICE_UNAVAILABLE, ex), false, new HttpHeaders(), request);
	}

	@ExceptionHandler
	ResponseEntity<Object> unforeseen(RuntimeException ex, WebRequest request) {
		log.error("The request failed unexpectedly: " + request.getDescription(false), ex);
		ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatus.INTERNAL_SERVER_ERROR,
				"The request failed unexpectedly. See the server log for details.");
		return answer(problem, true, new HttpHeaders(), request);
	}

	/**
	 * Lists the allowed values when a request parameter is not a valid enum constant.
	 * Spring's default message does not include them.
	 */
	@Override
	protected @Nullable ResponseEntity<Object> handleTypeMismatch(TypeMismatchException ex, HttpHeaders headers,
			HttpStatusCode status, WebRequest request) {
		Class<?> type = ex.getRequiredType();
		if (type == null || !type.isEnum()) {
			return super.handleTypeMismatch(ex, headers, status, request);
		}
		ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, "'%s' must be one of %s, but was '%s'"
			.formatted(ex.getPropertyName(), Arrays.toString(type.getEnumConstants()), ex.getValue()));
		return handleExceptionInternal(ex, problem, headers, status, request);
	}

	@Override
	protected @Nullable ResponseEntity<Object> handleExceptionInternal(Exception ex, @Nullable Object body,
			HttpHeaders headers, HttpStatusCode status, WebRequest request) {
		Object known = (body == null && ex instanceof ErrorResponse error) ? error.getBody() : body;
		ProblemDetail problem = (known instanceof ProblemDetail detail) ? detail : ProblemDetail.forStatus(status);
		return answer(problem, ex instanceof AsyncRequestTimeoutException, headers, request);
	}

	private static HttpStatus status(ClusterException ex) {
		if (!(ex instanceof NotAppliedException refused)) {
			return HttpStatus.SERVICE_UNAVAILABLE;
		}
		return switch (refused.reason()) {
			case CONDITION_FAILED -> HttpStatus.PRECONDITION_FAILED;
			case LOCK_TAKEN -> HttpStatus.CONFLICT;
			case INVALID_REQUEST -> HttpStatus.BAD_REQUEST;
			case LEASE_NOT_FOUND, MEMBER_NOT_FOUND -> HttpStatus.NOT_FOUND;
			case LIMIT_EXCEEDED -> HttpStatus.CONTENT_TOO_LARGE;
			case STORE_FULL -> HttpStatus.INSUFFICIENT_STORAGE;
			case APPLY_FAILED -> HttpStatus.INTERNAL_SERVER_ERROR;
			case QUEUE_FULL, NO_QUORUM, SERVER_UNAVAILABLE, INTERRUPTED -> HttpStatus.SERVICE_UNAVAILABLE;
		};
	}

	private static ProblemDetail problem(HttpStatus status, RuntimeException ex) {
		return ProblemDetail.forStatusAndDetail(status, String.valueOf(ex.getMessage()));
	}

	private static ResponseEntity<Object> answer(ProblemDetail problem, boolean mayBeDone, HttpHeaders headers,
			WebRequest request) {
		addOutcome(problem, method(request), mayBeDone);
		HttpHeaders all = new HttpHeaders();
		all.addAll(headers);
		all.setContentType(MediaType.APPLICATION_PROBLEM_JSON);
		if (problem.getStatus() == HttpStatus.SERVICE_UNAVAILABLE.value()) {
			all.set(HttpHeaders.RETRY_AFTER, "1");
		}
		return new ResponseEntity<>(problem, all, problem.getStatus());
	}

	static void addOutcome(ProblemDetail problem, String method, boolean mayBeDone) {
		if (!READS.contains(method)) {
			problem.setProperty("outcome", mayBeDone ? "UNKNOWN" : "NOT_APPLIED");
		}
	}

	private static String method(WebRequest request) {
		HttpServletRequest servletRequest = ((NativeWebRequest) request).getNativeRequest(HttpServletRequest.class);
		return (servletRequest != null) ? servletRequest.getMethod() : "";
	}

}

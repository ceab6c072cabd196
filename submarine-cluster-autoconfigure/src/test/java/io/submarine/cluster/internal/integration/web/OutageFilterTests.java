package io.submarine.cluster.internal.integration.web;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.support.caller.CallingThread;
import jakarta.servlet.ServletException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.ResponseStatusException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;

/** Tests the filters for servlet applications and for WebFlux. */
class OutageFilterTests {

	private final MockHttpServletResponse response = new MockHttpServletResponse();

	private final MockServerWebExchange exchange = MockServerWebExchange.from(MockServerHttpRequest.get("/"));

	static Stream<RuntimeException> outages() {
		return Stream.of(new NotAppliedException(Reason.NO_QUORUM, "write", null),
				new NotAppliedException(Reason.SERVER_UNAVAILABLE, "write", null),
				new CompletionException(new ReadFailedException("read", null)));
	}

	static Stream<RuntimeException> otherFailures() {
		return Stream.of(new IllegalStateException(), new OutcomeUnknownException("write", null, null),
				new LockTimeoutException("lock", Duration.ZERO, null),
				new ReadFailedException("read", new IllegalArgumentException("not JSON")),
				new ResponseStatusException(HttpStatus.CONFLICT, "chosen", new ReadFailedException("read", null)));
	}

	@ParameterizedTest
	@MethodSource("outages")
	void outageReceivesStatus503(RuntimeException failure) throws Exception {
		failServletRequest(failure);
		assertThat(this.response.getStatus()).isEqualTo(503);
		assertThat(this.response.getHeader("Retry-After")).isEqualTo("1");
		assertThatExceptionOfType(ResponseStatusException.class).isThrownBy(() -> failReactiveRequest(failure))
			.satisfies((ex) -> assertThat(ex.getStatusCode().value()).isEqualTo(503));
		assertThat(this.exchange.getResponse().getHeaders().getFirst("Retry-After")).isEqualTo("1");
	}

	@ParameterizedTest
	@MethodSource("otherFailures")
	void otherFailureIsLeftToTheApplication(RuntimeException failure) {
		assertThatException().isThrownBy(() -> failServletRequest(failure)).withCause(failure);
		assertThatException().isThrownBy(() -> failReactiveRequest(failure)).isSameAs(failure);
	}

	@Test
	void threadIsMarkedOnlyDuringTheRequest() throws Exception {
		new OutageFilter().doFilter(new MockHttpServletRequest(), this.response,
				(request, sent) -> assertThat(CallingThread.handlesRequest()).isTrue());
		AtomicBoolean marked = new AtomicBoolean();
		new OutageWebFilter().filter(this.exchange, (next) -> Mono.deferContextual((context) -> {
			marked.set(CallingThread.handlesRequest() && context.hasKey("outer"));
			return Mono.empty();
		})).contextWrite((context) -> context.put("outer", true)).block();
		assertThat(marked).isTrue();
		assertThat(CallingThread.handlesRequest()).isFalse();
	}

	@Test
	void servletApplicationReceivesTheFilter() {
		new WebApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterWebAutoConfiguration.class))
			.withBean(Cluster.class, () -> mock(Cluster.class))
			.run((context) -> assertThat(context.getBean(FilterRegistrationBean.class).getFilter())
				.isInstanceOf(OutageFilter.class));
	}

	private void failServletRequest(RuntimeException failure) throws IOException, ServletException {
		new OutageFilter().doFilter(new MockHttpServletRequest(), this.response, (request, sent) -> {
			throw new ServletException(failure);
		});
	}

	private void failReactiveRequest(RuntimeException failure) {
		new OutageWebFilter().filter(this.exchange, (next) -> Mono.error(failure)).block();
	}

}

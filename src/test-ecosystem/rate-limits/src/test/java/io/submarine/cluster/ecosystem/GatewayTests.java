package io.submarine.cluster.ecosystem;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

import com.giffing.bucket4j.spring.boot.starter.config.cache.SyncCacheResolver;
import com.giffing.bucket4j.spring.boot.starter.context.RateLimiting;
import io.submarine.cluster.Cluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.gateway.filter.ratelimit.KeyResolver;
import org.springframework.cloud.gateway.server.mvc.filter.Bucket4jFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayServerResponse;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Runs each variant of Spring Cloud Gateway and of Bucket4j's starter on two instances
 * that share one limit.
 */
@Isolated
class GatewayTests {

	@TempDir
	Path directory;

	@Test
	void twoWebFluxGatewayInstancesShareARateLimit() {
		String route = "spring.cloud.gateway.server.webflux.routes[0].";
		assertSharedLimit(WebFluxGateway.class, "spring.main.web-application-type=reactive",
				"spring.cloud.gateway.server.webmvc.enabled=false", route + "id=search", route + "uri=forward:/backend",
				route + "predicates[0]=Path=/search", route + "filters[0].name=RequestRateLimiter",
				route + "filters[0].args.bucket4j-rate-limiter.capacity=3",
				route + "filters[0].args.bucket4j-rate-limiter.refillPeriod=1h");
	}

	@Test
	void twoWebMvcGatewayInstancesShareARateLimit() {
		assertSharedLimit(WebMvcGateway.class, "spring.cloud.gateway.server.webflux.enabled=false");
	}

	@ParameterizedTest
	@CsvSource({ "servlet,servlet,getHeader('User')", "reactive,webflux,headers.getFirst('User')" })
	void bucket4jStarterFiltersShareARateLimitAcrossInstances(String type, String method, String key) {
		String filter = "bucket4j.filters[0].";
		String limit = filter + "rate-limits[0].";
		assertSharedLimit(StarterApplication.class, "spring.main.web-application-type=" + type,
				"spring.cloud.gateway.server.webmvc.enabled=false", "spring.cloud.gateway.server.webflux.enabled=false",
				"bucket4j.enabled=true", filter + "cache-name=buckets", filter + "filter-method=" + method,
				filter + "url=/search", limit + "cache-key=" + key, limit + "bandwidths[0].capacity=3",
				limit + "bandwidths[0].time=1", limit + "bandwidths[0].unit=hours");
	}

	@ParameterizedTest
	@ValueSource(strings = { "servlet", "reactive" })
	void annotationOfTheBucket4jStarterLimitsCalls(String type) {
		String method = "bucket4j.methods[0].";
		String limit = method + "rate-limit.bandwidths[0].";
		try (ConfigurableApplicationContext context = startStarter(AnnotatedApplication.class, type,
				method + "name=export", method + "cache-name=buckets", limit + "capacity=1", limit + "time=1",
				limit + "unit=hours")) {
			assertThat(Stream.generate(context.getBean(AnnotatedApplication.class)::export).limit(2))
				.containsExactly("exported", "denied");
		}
	}

	@Test
	void webFluxApplicationKeepsItsCustomBucket4jSyncCacheResolver() {
		try (ConfigurableApplicationContext context = startStarter(OtherBackendApplication.class, "reactive")) {
			assertThat(context.getBeanNamesForType(SyncCacheResolver.class)).containsExactly("otherBackend");
		}
	}

	private ConfigurableApplicationContext startStarter(Class<?> application, String type, String... properties) {
		return start(application, properties, "--submarine.cluster.data-dir=" + this.directory,
				"--spring.main.web-application-type=" + type, "--bucket4j.enabled=true",
				"--spring.cloud.gateway.server.webmvc.enabled=false",
				"--spring.cloud.gateway.server.webflux.enabled=false");
	}

	private void assertSharedLimit(Class<?> gateway, String... properties) {
		try (ConfigurableApplicationContext first = start(gateway, properties,
				"--submarine.cluster.data-dir=" + this.directory);
				ConfigurableApplicationContext second = start(gateway, properties, "--submarine.cluster.role=client",
						"--submarine.server.addr=" + first.getBean(Cluster.class).server().orElseThrow().address())) {
			assertThat(Stream.of(first, second, first, second, first).map((instance) -> search(instance, "alice")))
				.containsExactly(200, 200, 200, 429, 429);
			assertThat(search(second, "bob")).isEqualTo(200);
			assertThat(second.getBean(SearchLimit.class).isAllowed("alice")).isTrue();
		}
	}

	private static ConfigurableApplicationContext start(Class<?> gateway, String[] properties, String... arguments) {
		return new SpringApplicationBuilder(gateway, SearchLimit.class).properties("bucket4j.enabled=false")
			.properties(properties)
			.properties("server.port=0", "server.address=127.0.0.1", "spring.application.name=gateway",
					"submarine.cluster.security.secret=words-that-nobody-may-see-anywhere",
					"submarine.cluster.rate-limits.timeout=30s", "submarine.cluster.spring-cloud.shutdown-delay=0",
					"server.shutdown=immediate")
			.run(arguments);
	}

	private static int search(ConfigurableApplicationContext instance, String user) {
		return RestClient.builder()
			.requestFactory(new SimpleClientHttpRequestFactory())
			.build()
			.get()
			.uri("http://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port") + "/search")
			.header("User", user)
			.exchange((request, response) -> response.getStatusCode().value());
	}

	// Both gateway variants are on the class path, and this auto-configuration of the MVC
	// gateway cannot be disabled with a property.
	@RestController
	@EnableAutoConfiguration(
			excludeName = "org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration")
	static class WebFluxGateway {

		@Bean
		KeyResolver user() {
			return (exchange) -> Mono.justOrEmpty(exchange.getRequest().getHeaders().getFirst("User"));
		}

		@GetMapping("/backend")
		String backend() {
			return "found";
		}

	}

	@RestController
	@EnableAutoConfiguration(
			excludeName = "org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration")
	static class StarterApplication {

		@GetMapping("/search")
		String search() {
			return "found";
		}

	}

	public static class AnnotatedApplication extends StarterApplication {

		@RateLimiting(name = "export", fallbackMethodName = "deny")
		public String export() {
			return "exported";
		}

		public String deny() {
			return "denied";
		}

	}

	static class OtherBackendApplication extends StarterApplication {

		@Bean
		SyncCacheResolver otherBackend() {
			return mock(SyncCacheResolver.class);
		}

	}

	@EnableAutoConfiguration
	static class WebMvcGateway {

		@Bean
		RouterFunction<ServerResponse> route() {
			return GatewayRouterFunctions.route("search")
				.GET("/search", (request) -> GatewayServerResponse.ok().build())
				.filter(Bucket4jFilterFunctions.rateLimit(3, Duration.ofHours(1),
						(request) -> request.headers().firstHeader("User")))
				.build();
		}

	}

}

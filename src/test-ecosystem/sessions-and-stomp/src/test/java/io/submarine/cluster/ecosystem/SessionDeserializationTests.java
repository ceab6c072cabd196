package io.submarine.cluster.ecosystem;

import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ecosystem.ScriptedApplication.Browser;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.session.Session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests instances that cannot or must not deserialize what another instance has stored.
 */
@ExtendWith(OutputCaptureExtension.class)
class SessionDeserializationTests {

	private static final AtomicInteger PLANTED_RUNS = new AtomicInteger();

	@TempDir
	Path directory;

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void instanceThatLacksAnAttributeClassFailsToReadButPreservesTheAttribute(WebApplicationType type) {
		ClassLoader oldClasses = new ClassLoader(getClass().getClassLoader()) {

			@Override
			protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
				if (name.equals(Added.class.getName())) {
					throw new ClassNotFoundException(name);
				}
				return super.loadClass(name, resolve);
			}

		};
		try (ScriptedApplication next = server(type);
				ScriptedApplication old = client(type, next,
						new SpringApplicationBuilder().resourceLoader(new DefaultResourceLoader(oldClasses)))) {
			Browser browser = new Browser();
			next.logIn(browser, "alice");
			store(next, "added", new Added());
			assertThat(old.run(browser, "get:added,set:added:1")).startsWith("500");
			assertThat(old.run(browser, "user,set:a:1")).isEqualTo("200 [alice] cookie=kept");
			store(next, ScriptedApplication.CONTEXT, loginWith(new Added()));
			assertThat(old.run(browser, "user,set:a:2")).isEqualTo("200 [anonymous] cookie=kept");
			assertThat(next.run(browser, "user,get:added,get:a")).isEqualTo("200 [alice, Added[], [2]] cookie=kept");
			assertThat(old.sessionsOf("alice")).hasSize(1);
			old.send(browser, "/logout", "").join();
			assertThat(next.sessionsOf("alice")).isEmpty();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void objectInputFilterRejectsAMaliciousObjectInTheSecurityContext(WebApplicationType type, CapturedOutput output) {
		try (ScriptedApplication victim = server(type, Allowlist.class);
				ScriptedApplication attacker = client(type, victim, new SpringApplicationBuilder())) {
			Browser browser = new Browser();
			victim.logIn(browser, "alice");
			assertThat(victim.run(browser, "user")).contains("alice");
			assertThatIllegalArgumentException().isThrownBy(() -> store(victim, "own", new Added()))
				.withMessageContaining("rejects " + Added.class.getName());
			store(attacker, ScriptedApplication.CONTEXT, loginWith(new Planted()));
			PLANTED_RUNS.set(0);
			assertThat(victim.run(browser, "user")).contains("anonymous");
			assertThat(PLANTED_RUNS).hasValue(0);
			assertThat(output).contains("rejects " + Planted.class.getName());
			attacker.run(browser, "user");
			assertThat(PLANTED_RUNS).as("runs on an instance without a filter").hasPositiveValue();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void existingSpringSessionJdbcOrRedisSerializerBeanIsUsed(WebApplicationType type, CapturedOutput output) {
		try (ScriptedApplication jdbc = server(type, JdbcFormat.class, Allowlist.class);
				ScriptedApplication redis = client(type, jdbc, new SpringApplicationBuilder(RedisFormat.class))) {
			Browser browser = new Browser();
			jdbc.run(browser, "text:a:1");
			assertThat(redis.run(browser, "get:a,text:b:2")).contains("[redis 1]");
			assertThat(jdbc.run(browser, "get:b")).contains("[jdbc 2]");
			assertThat(jdbc.run(browser, "text:b:unreadable")).startsWith("500");
			assertThat(output).contains("The ObjectInputFilter bean does not protect HTTP sessions");
		}
	}

	private ScriptedApplication server(WebApplicationType type, Class<?>... beans) {
		return new ScriptedApplication(type, new SpringApplicationBuilder(beans)
			.properties("submarine.cluster.data-dir=" + this.directory, "spring.application.name=shop"));
	}

	private static ScriptedApplication client(WebApplicationType type, ScriptedApplication server,
			SpringApplicationBuilder builder) {
		return new ScriptedApplication(type, builder.properties("submarine.cluster.role=client",
				"spring.application.name=shop",
				"submarine.server.addr=" + server.context.getBean(Cluster.class).server().orElseThrow().address()));
	}

	private static void store(ScriptedApplication application, String name, Object value) {
		Session session = application.sessionsOf("alice").values().iterator().next();
		session.setAttribute(name, value);
		application.repository().save(session).block();
	}

	private static SecurityContext loginWith(Object details) {
		UsernamePasswordAuthenticationToken token = UsernamePasswordAuthenticationToken.authenticated("alice", null,
				List.of());
		token.setDetails(details);
		return new SecurityContextImpl(token);
	}

	record Added() implements Serializable {
	}

	static final class Planted implements Serializable {

		private void readObject(ObjectInputStream input) {
			PLANTED_RUNS.incrementAndGet();
		}

	}

	static class Allowlist {

		@Bean
		ObjectInputFilter sessionClasses() {
			return ObjectInputFilter.Config.createFilter("java.lang.*;java.time.*;java.util.*;java.util.concurrent.*;"
					+ "java.net.URL;org.springframework.security.**;org.springframework.web.**;"
					+ "org.springframework.util.*;com.example.shop.**;!*");
		}

	}

	static class JdbcFormat {

		@Bean
		@Qualifier("springSessionConversionService")
		ConversionService numbersAsText() {
			GenericConversionService service = new GenericConversionService();
			service.addConverter(Object.class, byte[].class,
					(value) -> value.toString().getBytes(StandardCharsets.UTF_8));
			service.addConverter(byte[].class, Object.class,
					(bytes) -> "jdbc " + Integer.parseInt(new String(bytes, StandardCharsets.UTF_8)));
			return service;
		}

	}

	static class RedisFormat {

		@Bean
		TextSerializer springSessionDefaultRedisSerializer() {
			return new TextSerializer();
		}

	}

	/** Has the methods of a {@code RedisSerializer}. */
	public interface Serializer<T> {

		byte[] serialize(T value);

		T deserialize(byte[] bytes);

	}

	static class TextSerializer implements Serializer<Object> {

		@Override
		public byte[] serialize(Object value) {
			return value.toString().getBytes(StandardCharsets.UTF_8);
		}

		@Override
		public Object deserialize(byte[] bytes) {
			return "redis " + new String(bytes, StandardCharsets.UTF_8);
		}

	}

}

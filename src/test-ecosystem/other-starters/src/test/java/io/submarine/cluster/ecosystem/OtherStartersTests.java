package io.submarine.cluster.ecosystem;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.context.reactive.GenericReactiveWebApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.type.MethodMetadata;
import org.springframework.mock.web.MockServletContext;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.session.config.annotation.web.server.SpringWebSessionConfiguration;
import org.springframework.web.context.support.GenericWebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Compares the beans of applications with and without the starter, including their order.
 * The tests only register bean definitions, so they contact no store or broker.
 */
class OtherStartersTests {

	private static final String BOOT = "org.springframework.boot.";

	private static final String OURS = "io.submarine.";

	/** The modules that the starters of most applications include. */
	private static final String COMMON = "autoconfigure actuate health micrometer jackson http transaction persistence "
			+ "data.autoconfigure reactor";

	private static final String AVAILABILITY = "applicationAvailability";

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			NONE     | activemq jms                        | jmsTemplate
			NONE     | amqp                                | amqpClient
			NONE     | artemis jms                         | jmsTemplate
			NONE     | batch jdbc                          | jobRepository
			SERVLET  | cache data.redis                    | redisTemplate
			NONE     | cassandra data.cassandra            | cassandraTemplate
			NONE     | couchbase data.couchbase            | couchbaseTemplate
			NONE     | elasticsearch data.elasticsearch    | elasticsearchTemplate
			NONE     | flyway liquibase jdbc               | flyway
			NONE     | hazelcast cache                     | hazelcastInstance
			NONE     | integration jdbc                    | integrationGlobalProperties
			NONE     | jdbc data.jdbc                      | transactionManager
			SERVLET  | jdbc hibernate jpa data.jpa         | transactionManager
			NONE     | jdbc jooq                           | dslContext
			NONE     | kafka                               | kafkaTransactionManager
			NONE     | kafka jdbc                          | kafkaTransactionManager
			NONE     | ldap data.ldap                      | ldapTemplate
			REACTIVE | mongodb data.mongodb                | reactiveMongoTemplate
			NONE     | neo4j data.neo4j                    | transactionManager
			NONE     | neo4j data.neo4j jdbc hibernate jpa | transactionManager
			NONE     | pulsar                              | pulsarTransactionManager
			NONE     | quartz jdbc                         | quartzScheduler
			REACTIVE | r2dbc data.r2dbc                    | connectionFactoryTransactionManager
			NONE     | r2dbc data.r2dbc jdbc flyway        | connectionFactoryTransactionManager
			NONE     | rabbitmq                            | rabbitTemplate
			""")
	void starterChangesNoBeanOfAStoreOrBroker(Web web, String modules, String expected) {
		assertUnchanged(web, modules, expected);
	}

	/**
	 * A servlet application has the WebFlux module if it has that starter for its client.
	 */
	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			SERVLET  | session.jdbc jdbc
			SERVLET  | session.jdbc jdbc webflux kafka
			SERVLET  | session.data.redis data.redis
			SERVLET  | session.data.redis data.redis webflux
			REACTIVE | session.data.redis data.redis
			""")
	void sessionStoreOfSpringBootTakesPrecedence(Web web, String modules) {
		assertThat(assertUnchanged(web, "session.autoconfigure " + modules, "sessionRepository"))
			.doesNotContain("submarine.sessionRepository");
	}

	@Test
	void onlyTheInMemoryRepositoryOfOAuth2TokensIsReplaced() {
		assertThat(assertUnchanged(Web.SERVLET, "session.autoconfigure session.jdbc jdbc security",
				"authorizedClientService", "authorizedClientRepository"))
			.contains("submarine.authorizedClientRepository");
	}

	@Test
	void webFluxApplicationGetsTheSessionsAndTokensOfTheCluster() {
		List<Definition> beans = beans(Web.REACTIVE, "session.autoconfigure security", true, Application.class);
		assertThat(beans).extracting(Definition::name)
			.contains("submarine.sessionRepository")
			.filteredOn((name) -> name.endsWith("uthorizedClientRepository"))
			.containsExactly("submarine.reactiveAuthorizedClientRepository");
		assertThat(beans).filteredOn((bean) -> bean.name().equals("webSessionManager"))
			.extracting(Definition::source)
			.containsExactly(SpringWebSessionConfiguration.class.getName());
	}

	@Test
	void tokenServiceOfTheApplicationTakesPrecedence() {
		assertThat(beans(Web.SERVLET, "session.autoconfigure security", true, OwnTokenService.class))
			.extracting(Definition::name)
			.contains("submarine.sessionRepository", "authorizedClientRepository")
			.doesNotContain("submarine.authorizedClientRepository");
	}

	/** Returns the names of all beans that the application has with the starter. */
	private static List<String> assertUnchanged(Web web, String modules, String expected, String... replaced) {
		List<Definition> without = new ArrayList<>(beans(web, modules, false, Application.class));
		assertThat(without).extracting(Definition::name)
			.contains(expected, AVAILABILITY)
			.containsAll(List.of(replaced));
		without.removeIf((bean) -> bean.name().equals(AVAILABILITY) || List.of(replaced).contains(bean.name()));
		List<Definition> with = beans(web, modules, true, Application.class);
		assertThat(with).extracting(Definition::name).contains("submarine.cluster");
		assertThat(with.stream().filter(Definition::isForeign)).as("beans of a %s application", web)
			.containsExactlyElementsOf(without.stream().filter(Definition::isForeign).toList());
		return with.stream().map(Definition::name).toList();
	}

	private static List<Definition> beans(Web web, String modules, boolean starter, Class<?> application) {
		List<String> packages = Stream.of(String.join(" ", COMMON, web.modules, modules).split(" +"))
			.map((module) -> BOOT + module + ".")
			.toList();
		List<String> excluded = ImportCandidates.load(AutoConfiguration.class, null)
			.getCandidates()
			.stream()
			.filter((name) -> name.startsWith(OURS) ? !starter : packages.stream().noneMatch(name::startsWith))
			.toList();
		try (GenericApplicationContext context = web.createContext()) {
			TestPropertyValues.of("spring.autoconfigure.exclude=" + String.join(",", excluded),
					// The class path of an application without sessions has no session
					// module.
					"submarine.cluster.sessions.enabled=" + modules.contains("session"),
					"spring.couchbase.connection-string=couchbase://127.0.0.1",
					"spring.data.couchbase.bucket-name=shop", "spring.hazelcast.config=classpath:hazelcast.xml",
					"spring.kafka.producer.transaction-id-prefix=shop", "spring.pulsar.transaction.enabled=true",
					"spring.security.oauth2.client.registration.github.client-id=shop")
				.applyTo(context);
			new AnnotatedBeanDefinitionReader(context).register(application);
			context.refreshForAotProcessing(new RuntimeHints());
			return Stream.of(context.getBeanDefinitionNames()).map((name) -> Definition.of(context, name)).toList();
		}
	}

	enum Web {

		NONE(""), SERVLET("servlet webmvc tomcat.autoconfigure.servlet"), REACTIVE("webflux");

		private final String modules;

		Web(String modules) {
			this.modules = modules;
		}

		GenericApplicationContext createContext() {
			return switch (this) {
				case NONE -> new GenericApplicationContext();
				case SERVLET -> new GenericWebApplicationContext(new MockServletContext());
				case REACTIVE -> new GenericReactiveWebApplicationContext();
			};
		}

	}

	/** A bean, and the class that implements or declares it. */
	private record Definition(String name, String source) {

		static Definition of(GenericApplicationContext context, String name) {
			BeanDefinition bean = context.getBeanDefinition(name);
			MethodMetadata method = (bean instanceof AnnotatedBeanDefinition annotated)
					? annotated.getFactoryMethodMetadata() : null;
			return new Definition(name,
					(method != null) ? method.getDeclaringClassName() : String.valueOf(bean.getBeanClassName()));
		}

		/** Any class with properties registers the infrastructure for binding them. */
		boolean isForeign() {
			return !this.source.startsWith(OURS) && !this.name.startsWith("submarine.")
					&& !this.name.startsWith(BOOT + "context.");
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class OwnTokenService {

		@Bean
		OAuth2AuthorizedClientService tokens() {
			return mock();
		}

	}

}

package io.submarine.cluster.autoconfigure;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how application beans affect the JSON of stored values and events. */
@Tag("server")
class StoredJsonTests {

	@TempDir
	Path directory;

	private ApplicationContextRunner runner() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory);
	}

	@Test
	void applicationJsonMapperDoesNotAffectStoredValuesOrEvents() {
		JsonMapper web = JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
		runner().withBean(JsonMapper.class, () -> web)
			.run((context) -> assertWritten(context, "{\"firstName\":\"Ada\"}"));
	}

	@Test
	void clusterJsonMapperCustomizerAppliesToStoredValuesAndEvents() {
		runner()
			.withBean(ClusterJsonMapperBuilderCustomizer.class,
					() -> (builder) -> builder.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE))
			.run((context) -> assertWritten(context, "{\"first_name\":\"Ada\"}"));
	}

	private static void assertWritten(AssertableApplicationContext context, String json) {
		Person ada = new Person("Ada");
		ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
		metadata.put("people/1", ada);
		assertThat(metadata.get("people/1", byte[].class).orElseThrow()).asString(StandardCharsets.UTF_8)
			.isEqualTo(json);
		assertThat(EventMembers.publish(context, ada).payload()).asString(StandardCharsets.UTF_8).isEqualTo(json);
	}

	@ClusterEventType("person")
	record Person(String firstName) {

	}

}

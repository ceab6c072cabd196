package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.metadata.JsonMetadataSerializer;
import tools.jackson.databind.json.JsonMapper;

/**
 * Callback interface for customizing the {@link JsonMapper} that converts stored values
 * and event payloads to and from JSON. If there are several beans of this type, you can
 * control their order with {@code @Order} or {@code Ordered}.
 * <p>
 * The cluster uses a dedicated mapper. The application's own {@code JsonMapper} beans and
 * the {@code spring.jackson.*} properties do not affect the JSON that the cluster stores
 * or sends.
 */
@FunctionalInterface
public interface ClusterJsonMapperBuilderCustomizer {

	/**
	 * Customizes the mapper builder. Make sure that the resulting mapper can still read
	 * the values that are already stored in the cluster.
	 * @param builder the builder to customize, initialized with the settings of
	 * {@link JsonMetadataSerializer#mapperBuilder()}
	 */
	void customize(JsonMapper.Builder builder);

}

package io.submarine.cluster.autoconfigure;

/**
 * Callback interface for customizing the advanced {@link ClusterOptions options} of a
 * cluster, which have no configuration property.
 * <p>
 * All beans of this type are called once for each cluster that the instance belongs to,
 * before that cluster starts. You can control their order with {@code @Order} or
 * {@code Ordered}.
 * <p>
 * These beans are created before the application's other beans. Avoid dependencies on
 * beans that are slow to initialize, because the instance cannot join the cluster in the
 * meantime.
 */
@FunctionalInterface
public interface ClusterCustomizer {

	/**
	 * Customizes the options of a cluster.
	 * @param options the options to customize, which contain the default values and any
	 * changes made by earlier customizers
	 */
	void customize(ClusterOptions options);

}

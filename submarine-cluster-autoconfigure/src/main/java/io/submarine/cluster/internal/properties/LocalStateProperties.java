package io.submarine.cluster.internal.properties;

import java.util.Set;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for the report of state that is local to each instance.
 *
 * @param enabled Whether to report the state that is local to each instance when a second
 * instance of the application joins the cluster.
 * @param ignore IDs of the findings to omit from the report, such as 'scheduled' for all
 * local scheduled methods or 'cache:countries' for one cache.
 */
@ConfigurationProperties("submarine.cluster.local-state")
public record LocalStateProperties(@DefaultValue("true") boolean enabled, @DefaultValue Set<String> ignore) {

}

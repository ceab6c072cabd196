package io.submarine.cluster.internal.properties;

import java.time.Duration;
import java.util.Set;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for HTTP sessions. The size limits under the same prefix are part of
 * {@code ClusterProperties}, because the servers enforce them.
 *
 * @param enabled Whether to store HTTP sessions in the cluster when Spring Session is on
 * the class path.
 * @param maxStaleness Maximum time without contact with the database or a Raft leader
 * during which sessions are read from a server's local data. A partitioned instance can
 * accept a revoked login for this long. With 0, requests receive status 503 instead.
 */
@ConfigurationProperties("submarine.cluster.sessions")
public record HttpSessionProperties(@DefaultValue("true") boolean enabled, @DefaultValue("0s") Duration maxStaleness) {

}

package io.submarine.cluster.internal.security;

/**
 * The identity of one end of a connection.
 *
 * @param cluster the name of the cluster
 * @param member a client's name, or a server's {@code host:port}
 * @param server whether it acts as a server of the cluster
 */
public record Identity(String cluster, String member, boolean server) {
}

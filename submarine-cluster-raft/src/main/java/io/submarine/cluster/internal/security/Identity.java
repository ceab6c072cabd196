package io.submarine.cluster.internal.security;

/**
 * The identity of one side of a connection.
 *
 * @param cluster the name of the cluster
 * @param member the name of a client, or the {@code host:port} address of a server
 * @param server whether this side acts as a server of the cluster
 */
public record Identity(String cluster, String member, boolean server) {
}

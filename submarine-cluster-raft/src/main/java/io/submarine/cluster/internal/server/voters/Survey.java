package io.submarine.cluster.internal.server.voters;

import java.util.List;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;

/**
 * A snapshot of all inputs that a decision depends on.
 *
 * @param down the servers that are known to be down or unreachable
 * @param absent the subset of {@code down} to which a connection attempt has failed, as
 * opposed to servers that are only slow to connect
 * @param connected the number of other servers that this server is connected to
 * @param unlistedCaller the address of a voter that recently requested this server's
 * report but is not on this server's list, if any
 * @param random a random number for choosing among equally suitable membership changes
 */
record Survey(List<ServerAddress> down, List<ServerAddress> absent, ServerReports.Answers answers,
		StorageAccess.Data data, StorageAccess.Store store, ServerAccess.Status status, int connected,
		@Nullable String unlistedCaller, int random) {
}

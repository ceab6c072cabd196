package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.transport.TransportSettings;

/**
 * The settings, listeners and instrumentation that all runtimes of a server share.
 *
 * @param freeSpace returns the free bytes at a path
 * @param listeners the listeners for changes of the status, in a thread-safe list
 */
record ServerContext(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace,
		List<BiConsumer<ClusterView, ClusterView>> listeners, Instrumentation instrumentation) {
}

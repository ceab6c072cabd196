package io.submarine.cluster.internal.server.lifecycle;

import java.util.function.Consumer;

import io.submarine.cluster.internal.database.DatabaseDriver;
import org.jspecify.annotations.Nullable;

/**
 * The mode of a server whose cluster is formed from a server list. Such a server depends
 * on nothing but Raft, and keeps its vote and its data on its own disk while it is
 * stopped.
 */
public final class ServerListMode implements ServerMode {

	@Override
	public void beforeStart() {
	}

	@Override
	public boolean mayServe(long dataSet) {
		return true;
	}

	@Override
	public boolean requestChangeOfLogins(long dataSet, long term) {
		return true;
	}

	@Override
	public long pausedMillis() {
		return 0;
	}

	@Override
	public Consumer<ServerFiles> prepareSwitch(ManagedRuntime runtime, long dataSet, @Nullable String reason) {
		// Only an operator may discard the data of a listed server.
		return (files) -> files.switchDataSet(dataSet, false);
	}

	@Override
	public Runnable prepareRelease(ManagedRuntime runtime) {
		return () -> {
		};
	}

	@Override
	public void afterStop() {
	}

	@Override
	public @Nullable DatabaseDriver database() {
		return null;
	}

}

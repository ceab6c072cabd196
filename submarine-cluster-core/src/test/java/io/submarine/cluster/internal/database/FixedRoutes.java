package io.submarine.cluster.internal.database;

import java.util.Map;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/** The routes of a network in which addresses never change. */
public final class FixedRoutes implements Routes {

	@Override
	public @Nullable ServerAddress movedTo() {
		return null;
	}

	@Override
	public void redirect(Map<ServerAddress, ServerAddress> moved) {
	}

}

package io.submarine.cluster.upgrade;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.submarine.cluster.testing.FreePorts;

/** A configuration in which the {@link Shop} is recorded, and later started again. */
enum Deployment {

	SERVER_LIST, SERVER_LIST_WITH_ENVIRONMENT, SINGLE_INSTANCE, DATABASE, DATABASE_WITH_ENVIRONMENT;

	/**
	 * A data directory belongs to its server's address, which must therefore be the same
	 * in every test. The server binds a free port instead, as it would behind NAT.
	 */
	private static final String SERVER = "233.252.0.1:6060";

	boolean isDatabaseMode() {
		return this == DATABASE || this == DATABASE_WITH_ENVIRONMENT;
	}

	boolean hasEnvironment() {
		return this == SERVER_LIST_WITH_ENVIRONMENT || this == DATABASE_WITH_ENVIRONMENT;
	}

	List<String> properties() {
		List<String> properties = new ArrayList<>(switch (this) {
			case SERVER_LIST, SERVER_LIST_WITH_ENVIRONMENT -> List.of("submarine.server.addr=" + SERVER,
					"submarine.cluster.self=" + SERVER, "submarine.cluster.bind-address=127.0.0.1:" + FreePorts.next());
			case SINGLE_INSTANCE -> List.of("submarine.server.addr=single-instance");
			case DATABASE, DATABASE_WITH_ENVIRONMENT ->
				List.of("submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1");
		});
		if (hasEnvironment()) {
			properties.add("submarine.cluster.environment=production");
		}
		return properties;
	}

	/** Returns the directory of this deployment among the files of a release. */
	Path in(Path release) {
		return release.resolve(name().toLowerCase(Locale.ROOT).replace('_', '-'));
	}

}

package io.submarine.cluster.integration.faults;

import java.util.List;

/** The faults that {@link FaultInjector} can inject in database mode. */
enum Fault {

	/** Some instances are killed, and later restart with their disks. */
	CRASH(Trait.LASTS),

	/** Some instances are paused. */
	PAUSE(Trait.LASTS),

	/** The instances are divided into up to three zones, which all reach the database. */
	PARTITION(Trait.LASTS),

	/**
	 * Some instances are killed, and later restart at their addresses with empty disks.
	 */
	LOST_DISKS(Trait.LASTS),

	/** All instances are killed and replaced, so that only the backup remains. */
	ALL_MACHINES_LOST(Trait.ESSENTIAL),

	/** Each instance shuts down when its successor is available. */
	ROLLING_UPDATE(Trait.NEEDS_HEALTHY_CLUSTER, Trait.KEEPS_ENTRIES),

	/** All instances shut down while their successors are starting. */
	ROLLOUT_WITHOUT_PROBES(Trait.KEEPS_ENTRIES),

	/** The deployment is scaled to a different size between one and five instances. */
	SCALING(Trait.KEEPS_ENTRIES),

	/** All instances shut down, and new instances start afterward. */
	SCALING_TO_ZERO(Trait.KEEPS_ENTRIES),

	/** The database crashes, and later restarts. */
	DATABASE_RESTART(Trait.DATABASE, Trait.LASTS, Trait.KEEPS_ENTRIES),

	/** The database is paused. */
	DATABASE_PAUSE(Trait.DATABASE, Trait.LASTS, Trait.KEEPS_ENTRIES),

	/** Some instances cannot reach the database. */
	DATABASE_PARTITION(Trait.DATABASE, Trait.LASTS),

	/** The database user loses privileges, and a further instance tries to start. */
	REVOKED_PRIVILEGES(Trait.DATABASE, Trait.LASTS),

	/** An earlier dump is restored while the cluster is running. */
	RESTORE(Trait.ESSENTIAL, Trait.NEEDS_HEALTHY_CLUSTER, Trait.KEEPS_ENTRIES),

	/** The synchronous standby is paused, so that reads succeed and commits hang. */
	DATABASE_STANDBY_PAUSE(Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.LASTS, Trait.KEEPS_ENTRIES),

	/** The primary crashes, and its standby is promoted. */
	FAILOVER(Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.KEEPS_ENTRIES),

	/** The standby is promoted, but some instances still use the running old primary. */
	PARTIAL_FAILOVER(Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.LASTS),

	/**
	 * A partition separates the old primary and a majority of the servers from the
	 * promoted standby and one server, until that server has taken over.
	 */
	ZONE_FAILOVER(Trait.ESSENTIAL, Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.NEEDS_HEALTHY_CLUSTER),

	/** One of two servers is killed, and later restarts with or without its disk. */
	CRASH_OF_ONE(Trait.TWO_SERVERS, Trait.LASTS),

	/**
	 * The machine of one of two servers disappears without closing its connections, and
	 * later returns with an empty disk.
	 */
	SILENT_LOSS_OF_ONE(Trait.TWO_SERVERS, Trait.LASTS),

	/** One of two servers is paused. */
	PAUSE_OF_ONE(Trait.TWO_SERVERS, Trait.LASTS),

	/** Two servers are partitioned from each other, and both reach the database. */
	PARTITION_OF_TWO(Trait.TWO_SERVERS, Trait.LASTS),

	/**
	 * A firewall refuses all connections between two running servers, so that each of
	 * them appears to the other to have crashed.
	 */
	REFUSED_CONNECTIONS(Trait.TWO_SERVERS, Trait.LASTS),

	/** The traffic between two servers takes 400 to 700 ms in each direction. */
	SLOW_LINK(Trait.TWO_SERVERS, Trait.LASTS),

	/**
	 * One of two servers is killed or partitioned. While the takeover is in progress, the
	 * primary of the database crashes, and its standby is promoted.
	 */
	FAILOVER_DURING_TAKEOVER(Trait.ESSENTIAL, Trait.TWO_SERVERS, Trait.DATABASE, Trait.NEEDS_STANDBY);

	// List.of returns an immutable list.
	@SuppressWarnings("ImmutableEnumChecker")
	private final List<Trait> traits;

	Fault(Trait... traits) {
		this.traits = List.of(traits);
	}

	boolean has(Trait trait) {
		return this.traits.contains(trait);
	}

	/** Returns whether this fault can be injected while the given fault is in effect. */
	boolean canOverlap(Fault first) {
		return this != first && !has(Trait.NEEDS_HEALTHY_CLUSTER) && !has(Trait.TWO_SERVERS)
				&& !(has(Trait.DATABASE) && first.has(Trait.DATABASE));
	}

	enum Trait {

		/** Every run starts with the fault, regardless of its seed and its duration. */
		ESSENTIAL,

		/** The fault is a state that lasts for a random time, rather than an event. */
		LASTS,

		/** The fault makes the database unusable, so that instances may fail to start. */
		DATABASE,

		/** The database must have a synchronous standby. */
		NEEDS_STANDBY,

		/** No other fault may be in effect when the fault is injected. */
		NEEDS_HEALTHY_CLUSTER,

		/**
		 * The fault is injected into a healthy cluster of two instances. Unless another
		 * fault overlaps it, the cluster must keep its entries, its revisions and its
		 * change feed.
		 */
		TWO_SERVERS,

		/** The guide promises that the fault alone does not lose any write. */
		KEEPS_ENTRIES

	}

}

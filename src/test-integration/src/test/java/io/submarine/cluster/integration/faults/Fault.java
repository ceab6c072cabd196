package io.submarine.cluster.integration.faults;

import java.util.List;

/** The faults that {@link FaultInjector} can inject in database mode. */
enum Fault {

	/** Some instances are killed, and later restart. */
	CRASH(Trait.LASTS),

	/** Some instances are frozen. */
	PAUSE(Trait.ESSENTIAL, Trait.LASTS),

	/**
	 * To the database, some instances appear frozen between two of their messages, often
	 * in the middle of a statement.
	 */
	FREEZE_BETWEEN_MESSAGES(Trait.ESSENTIAL, Trait.DATABASE, Trait.LASTS),

	/** All instances are killed and replaced at once. */
	ALL_MACHINES_LOST(Trait.ESSENTIAL),

	/** Each instance shuts down when its successor is available. */
	ROLLING_UPDATE(Trait.ESSENTIAL, Trait.NEEDS_HEALTHY_CLUSTER),

	/** All instances shut down while their successors are starting. */
	ROLLOUT_WITHOUT_PROBES,

	/** All instances shut down, and new instances start afterward. */
	SCALING_TO_ZERO,

	/** The database crashes, and later restarts. */
	DATABASE_RESTART(Trait.DATABASE, Trait.LASTS),

	/** The database is frozen. */
	DATABASE_PAUSE(Trait.DATABASE, Trait.LASTS),

	/** The database connections of some instances are closed or stalled. */
	DATABASE_PARTITION(Trait.ESSENTIAL, Trait.DATABASE, Trait.LASTS),

	/** The database traffic of some instances takes 400 to 700 ms in each direction. */
	SLOW_LINK(Trait.DATABASE, Trait.LASTS),

	/**
	 * The database user loses privileges, and a successor of an instance tries to start.
	 */
	REVOKED_PRIVILEGES(Trait.DATABASE, Trait.LASTS),

	/** The synchronous standby is frozen, so that reads succeed and commits hang. */
	DATABASE_STANDBY_PAUSE(Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.LASTS),

	/** The primary crashes, and its synchronous standby is promoted. */
	FAILOVER(Trait.ESSENTIAL, Trait.DATABASE, Trait.NEEDS_STANDBY),

	/**
	 * The standby is promoted, but some instances still use the running former primary.
	 */
	PARTIAL_FAILOVER(Trait.DATABASE, Trait.NEEDS_STANDBY, Trait.LASTS, Trait.TWO_PRIMARIES);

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
		return this != first && !has(Trait.NEEDS_HEALTHY_CLUSTER)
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
		 * A former primary keeps running. It serves stale reads for a few seconds, and
		 * shows rows that it never confirms, so reads and watches are not checked.
		 */
		TWO_PRIMARIES

	}

}

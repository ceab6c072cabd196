package io.submarine.cluster.benchmark.run;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.benchmark.client.Input;

/**
 * One operation of the table, with the variants in which it is measured. The methods with
 * parameters complete the declaration in {@link Rows}.
 */
final class Row {

	final String name;

	String workload;

	int callers = 1;

	/** The sizes of the value, or of whatever else the row counts. */
	List<Integer> sizes = List.of(Rows.LINES);

	boolean sizesValue = true;

	Input input = Input.ORDER;

	List<Api> apis = List.of(Api.BLOCKING);

	List<String> systems = List.of("server", "client", "database");

	List<String> serverListPeers = List.of();

	List<String> databasePeers = List.of();

	Partner partner = Partner.IDLE;

	boolean cold;

	boolean runsByItself;

	/** The number of processes that call at the same time, each with its own keys. */
	int writers = 1;

	Duration flush = Deployment.FLUSH;

	Row(String name) {
		this.name = name;
		this.workload = name;
	}

	/** Selects a workload whose name differs from the name of the row. */
	Row runs(String other) {
		this.workload = other;
		return this;
	}

	Row callers(int count) {
		this.callers = count;
		return this;
	}

	/** Measures with a value of the usual size and of ten times that size. */
	Row value(Input kind, int usual) {
		this.input = kind;
		this.sizes = List.of(usual, 10 * usual);
		return this;
	}

	/** Measures with different numbers of entries, jobs or similar. */
	Row counts(Integer... counts) {
		this.sizes = List.of(counts);
		this.sizesValue = false;
		return this;
	}

	Row via(Api... interfaces) {
		this.apis = List.of(interfaces);
		return this;
	}

	Row on(String... ours) {
		this.systems = List.of(ours);
		return this;
	}

	/**
	 * Names the peers for both modes. A row without peers is compared with its size 0.
	 */
	Row peers(String... peers) {
		this.serverListPeers = List.of(peers);
		this.databasePeers = List.of(peers);
		return this;
	}

	Row inDatabaseMode(String... peers) {
		this.databasePeers = List.of(peers);
		return this;
	}

	Row partner(Partner role) {
		this.partner = role;
		return this;
	}

	/**
	 * Measures several instances that all call, with the slower flushes of a network disk
	 * or a standby.
	 */
	Row writers(int instances, Duration flushDelay) {
		this.writers = instances;
		this.flush = flushDelay;
		return on("database");
	}

	/** Measures 20 calls per second, before anything has warmed up the processes. */
	Row cold() {
		this.cold = true;
		return this;
	}

	/** Marks a workload that also runs between its turns, unless its trial is ended. */
	Row runsByItself() {
		this.runsByItself = true;
		return this;
	}

	/** Leaves only the first size and the first interface. */
	Row plain() {
		this.sizes = List.of(this.sizes.getFirst());
		return via(this.apis.getFirst());
	}

	List<String> peersOf(String system) {
		return system.equals("database") ? this.databasePeers : this.serverListPeers;
	}

	/**
	 * Returns the interfaces through which a system runs this row, if it runs the row.
	 */
	List<Api> apisOf(String system) {
		if (this.systems.contains(system)) {
			return this.apis;
		}
		return (this.serverListPeers.contains(system) || this.databasePeers.contains(system)) ? List.of(Api.PEER)
				: List.of();
	}

	/** The interface that an application calls. */
	enum Api {

		BLOCKING(""), ASYNC(" async"), ANNOTATION(" annotation"), PEER("");

		/** Follows the names of the workload and of the system. */
		final String suffix;

		Api(String suffix) {
			this.suffix = suffix;
		}

	}

	/** What the second process of a system does. */
	enum Partner {

		IDLE, LISTENS, CONTENDS

	}

}

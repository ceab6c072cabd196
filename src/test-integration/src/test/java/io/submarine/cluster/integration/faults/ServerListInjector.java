package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.integration.faults.RegisterLoad.Operation;
import io.submarine.cluster.integration.faults.RegisterMain.State;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static io.submarine.cluster.integration.faults.RegisterCluster.CLIENTS;

/**
 * Injects each {@link ServerListFault} into a {@link RegisterCluster}, and repairs it. A
 * fault lasts until newer values have been written that a stale read would lack, so its
 * effect does not depend on the speed of the machine.
 */
record ServerListInjector(RegisterCluster cluster, Random random) {

	/** The number of writes after which most registers have a newer value. */
	private static final int WRITES = 10;

	/** How long a fault waits for these writes if the quorum may be lost. */
	private static final Duration OUTAGE = Duration.ofSeconds(6);

	/**
	 * Injects faults on top of each other, and then repairs all of them.
	 * @param healthy whether all voters are working, and no membership change is pending
	 */
	void run(List<ServerListFault> faults, boolean healthy) throws Exception {
		boolean first = true;
		for (ServerListFault fault : faults) {
			inject(fault, healthy && first && fault.leavesQuorum());
			first = false;
		}
		log("Repairing");
		this.cluster.network().heal();
		for (int host : this.cluster.hosts()) {
			if (this.cluster.on(host).isKilled()) {
				this.cluster.launch(host, this.cluster.listOf(host));
			}
		}
		signal("CONT", this.cluster.hosts());
	}

	/** Returns the servers in random order, except that the newest leader comes first. */
	List<Integer> leaderFirst() {
		List<Integer> servers = new ArrayList<>(this.cluster.servers());
		Collections.shuffle(servers, this.random);
		servers.sort(Comparator.comparingLong((Integer host) -> {
			State state = this.cluster.on(host).state();
			return (state.role() == RaftRole.LEADER) ? -state.term() : 0;
		}));
		return servers;
	}

	private void inject(ServerListFault fault, boolean hasQuorum) throws Exception {
		List<Integer> servers = leaderFirst();
		List<Integer> leader = servers.subList(0, 1);
		List<Integer> follower = servers.subList(1, 2);
		List<Integer> minority = servers.subList(0, (servers.size() - 1) / 2);
		List<Integer> client = List.of(CLIENTS.get(this.random.nextInt(CLIENTS.size())));
		List<Integer> all = this.cluster.hosts();
		log("%s with the leader %s, the follower %s and the client %s".formatted(fault, leader, follower, client));
		switch (fault) {
			case LEADER_PAUSED -> pauseUntilWrites(leader, hasQuorum);
			case MINORITY_PAUSED_WITH_CLIENT, MINORITY_PAUSED_AMONG_CLIENTS -> {
				// Freeze first, or the leader would step down while the links are cut.
				signal("STOP", minority);
				boolean withClient = fault == ServerListFault.MINORITY_PAUSED_WITH_CLIENT;
				separate(withClient ? union(minority, client) : minority, withClient ? all : servers);
				pauseUntilWrites(minority, hasQuorum);
			}
			case LEADER_CUT_OFF_WITH_CLIENT -> separate(union(leader, client), all);
			case LEADER_CUT_OFF_WITH_FOLLOWER_AND_CLIENT -> separate(union(servers.subList(0, 2), client), all);
			case MINORITY_CUT_OFF_AMONG_CLIENTS -> separate(minority, servers);
			case FOLLOWER_CUT_OFF_WITH_CLIENT -> separate(union(follower, client), all);
			case LEADER_CUT_FROM_FOLLOWER -> separate(leader, follower);
			case LEADER_CANNOT_SEND -> cut(leader, servers);
			case LEADER_CANNOT_RECEIVE -> cut(servers, leader);
			case RANDOM_LINKS_CUT -> all.forEach(
					(from) -> cut(List.of(from), all.stream().filter((to) -> this.random.nextInt(5) == 0).toList()));
			case FOLLOWER_PAUSED -> signal("STOP", follower);
			case FOLLOWER_SLOW -> stutter(follower);
			case CLIENT_PAUSED -> signal("STOP", client);
			case LEADER_KILLED -> kill(leader);
			case FOLLOWER_KILLED -> kill(follower);
			case ALL_SERVERS_KILLED -> kill(servers);
		}
		// Two of four servers are no quorum.
		boolean halved = fault == ServerListFault.LEADER_CUT_OFF_WITH_FOLLOWER_AND_CLIENT && servers.size() == 4;
		awaitWrites(hasQuorum && !halved);
		// Some faults of the long form outlast a lease.
		int limit = FaultForm.choose(1_000, (this.random.nextInt(5) == 0) ? 15_000 : 3_000);
		hold(this.random.nextInt(500, limit));
	}

	private void pauseUntilWrites(List<Integer> hosts, boolean hasQuorum) throws Exception {
		signal("STOP", hosts);
		awaitWrites(hasQuorum);
		signal("CONT", hosts);
	}

	private void stutter(List<Integer> hosts) throws Exception {
		for (int i = 0; i < 15; i++) {
			signal("STOP", hosts);
			hold(this.random.nextInt(400));
			signal("CONT", hosts);
			hold(this.random.nextInt(40));
		}
	}

	private void awaitWrites(boolean required) throws Exception {
		long now = System.nanoTime();
		Callable<Boolean> written = () -> this.cluster.hosts()
			.stream()
			.mapToLong((host) -> this.cluster.on(host).count(Operation.PUT, now))
			.sum() >= WRITES;
		if (required) {
			this.cluster.await("writes of the majority during the fault", written);
		}
		else {
			this.cluster.poll(OUTAGE, written);
		}
	}

	private void hold(int millis) throws Exception {
		this.cluster.poll(Duration.ofMillis(millis), () -> false);
	}

	private void kill(List<Integer> hosts) throws IOException {
		for (int host : hosts) {
			this.cluster.kill(host);
		}
	}

	private void signal(String signal, List<Integer> hosts) {
		hosts.forEach((host) -> this.cluster.on(host).process().signalIfAlive(signal));
	}

	/** Cuts both directions between a group and those of the hosts that are not in it. */
	private void separate(List<Integer> group, List<Integer> hosts) {
		List<Integer> others = hosts.stream().filter((host) -> !group.contains(host)).toList();
		cut(group, others);
		cut(others, group);
	}

	private void cut(List<Integer> senders, List<Integer> receivers) {
		for (int from : senders) {
			receivers.stream().filter((to) -> to != from).forEach((to) -> this.cluster.network().cut(from, to));
		}
	}

	private static List<Integer> union(List<Integer> one, List<Integer> other) {
		return Stream.concat(one.stream(), other.stream()).toList();
	}

}

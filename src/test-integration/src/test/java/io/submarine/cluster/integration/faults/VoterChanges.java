package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;

import io.submarine.cluster.RaftRole;

/**
 * Runs one {@link ServerListRound}. It changes the voters as the manual describes, and
 * injects the faults whenever a leader reports other voters. The long form also injects
 * them while some of the servers are starting. {@link ChangeOfVotersTests} covers the
 * exact steps within a membership change, which are too short to be hit from outside.
 */
final class VoterChanges {

	private final RegisterCluster cluster;

	private final ServerListRound round;

	private final Random random;

	private final ServerListInjector injector;

	/** The configurations that a leader has reported in this round. */
	private final Set<List<String>> configurations = new HashSet<>();

	private boolean injected;

	VoterChanges(RegisterCluster cluster, ServerListRound round) {
		this.cluster = cluster;
		this.round = round;
		this.random = new Random(round.seed());
		this.injector = new ServerListInjector(cluster, this.random);
	}

	/** Returns when the cluster has recovered with the new voters. */
	void run() throws Exception {
		sawNewConfiguration();
		List<Integer> leaving = this.injector.leaderFirst();
		if (this.random.nextBoolean()) {
			Collections.shuffle(leaving, this.random);
		}
		switch (this.round.change()) {
			case NONE -> this.injector.run(this.round.faults(), true);
			case LOST_DISK -> loseDisk(leaving.getFirst());
			case RESIZE -> changeList(leaving.subList(0, Math.max(0, leaving.size() - this.round.servers())));
			case REPLACE -> changeList(leaving.subList(0, 1));
		}
		this.cluster.awaitVoters(this.cluster.servers());
	}

	private void loseDisk(int host) throws Exception {
		List<Integer> list = this.cluster.servers();
		this.cluster.wipe(host);
		launch(host, list);
		complete(list);
	}

	private void changeList(List<Integer> removed) throws Exception {
		List<Integer> old = this.cluster.servers();
		List<Integer> kept = old.stream().filter((host) -> !removed.contains(host)).toList();
		List<Integer> added = RegisterCluster.SERVER_HOSTS.stream()
			.filter((host) -> !old.contains(host))
			.limit(this.round.servers() - kept.size())
			.toList();
		List<Integer> list = new ArrayList<>(kept);
		list.addAll(added);
		Collections.sort(list);
		for (List<Integer> hosts : List.of(added, kept, removed)) {
			for (int host : hosts) {
				launch(host, list);
				await("the start of host " + host, () -> this.cluster.on(host).state().available());
			}
		}
		complete(list);
		for (int host : removed) {
			this.cluster.wipe(host);
		}
		// A client whose list is merely incomplete must find the new voters by itself.
		for (int client : RegisterCluster.CLIENTS) {
			if (!list.containsAll(this.cluster.listOf(client))) {
				this.cluster.launch(client, list);
			}
		}
	}

	private void launch(int host, List<Integer> list) throws Exception {
		this.cluster.launch(host, list);
		if (FaultForm.choose(false, this.random.nextInt(4) == 0)) {
			this.cluster.poll(Duration.ofMillis(this.random.nextInt(4_000)), this::sawNewConfiguration);
			inject();
		}
	}

	private void complete(List<Integer> list) throws Exception {
		await("the voters " + list, () -> this.cluster.hasVoters(list));
		if (!this.injected) {
			inject();
		}
	}

	private void await(String what, Callable<Boolean> condition) throws Exception {
		while (!condition.call()) {
			int known = this.configurations.size();
			this.cluster.await(what, () -> sawNewConfiguration() || condition.call());
			if (this.configurations.size() > known) {
				inject();
			}
		}
	}

	private void inject() throws Exception {
		this.injected = true;
		this.injector.run(this.round.faults(), false);
	}

	private boolean sawNewConfiguration() {
		return this.configurations.addAll(this.cluster.servers()
			.stream()
			.map((host) -> this.cluster.on(host).state())
			.filter((state) -> state.role() == RaftRole.LEADER)
			.map(RegisterMain.State::voters)
			.toList());
	}

}

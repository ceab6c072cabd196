package io.submarine.cluster.internal.transport.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.transport.Loopback;

/** Three Raft nodes in one JVM. The leader may change at any time. */
final class RaftGroup implements AutoCloseable {

	private static final int AHEAD = 1_000;

	final List<RaftMember> members = new ArrayList<>();

	private final List<ServerAddress> addresses;

	RaftGroup(Path folder) throws IOException {
		for (int i = 0; i < 3; i++) {
			this.members.add(new RaftMember(folder.resolve("member-" + i)));
		}
		this.addresses = this.members.stream().map(RaftMember::bind).toList();
		this.members.forEach((member) -> member.start(this.addresses));
	}

	/** Restarts a stopped node on its previous port. */
	void restart(RaftMember member) {
		member.bind();
		member.start(this.addresses);
	}

	/** Waits for a leader that a majority of the nodes recognizes. */
	RaftMember leader() {
		Loopback.soon().until(() -> this.members.stream().anyMatch(this::leadsMajority));
		return this.members.stream().filter(this::leadsMajority).findFirst().orElseGet(this::leader);
	}

	private boolean leadsMajority(RaftMember member) {
		return member.isLeader() && this.members.stream()
			.filter((other) -> other.isRunning()
					&& RaftMember.peer(member.address()).equals(other.node().getLeaderId()))
			.count() >= 2;
	}

	List<RaftMember> others(RaftMember one) {
		return this.members.stream().filter((member) -> member != one).toList();
	}

	/**
	 * Appends lines until each is acknowledged. They may be out of order, or there more
	 * than once, if the leader changes.
	 * @return the lines
	 */
	List<String> append(String prefix, int count) throws Exception {
		List<String> lines = IntStream.range(0, count).mapToObj((i) -> prefix + i).toList();
		for (int from = 0; from < count; from += AHEAD) {
			List<String> left = lines.subList(from, Math.min(count, from + AHEAD));
			while (!left.isEmpty()) {
				left = appendOnce(leader(), left);
			}
		}
		return lines;
	}

	private static List<String> appendOnce(RaftMember leader, List<String> lines)
			throws InterruptedException, TimeoutException, ExecutionException {
		List<CompletableFuture<Status>> pending = lines.stream().map(leader::append).toList();
		List<String> failed = new ArrayList<>();
		for (int i = 0; i < lines.size(); i++) {
			if (!pending.get(i).get(60, TimeUnit.SECONDS).isOk()) {
				failed.add(lines.get(i));
			}
		}
		return failed;
	}

	/** Waits until all nodes have applied the same lines, including the given lines. */
	void awaitEverywhere(Collection<String> lines) {
		Loopback.soon().until(() -> {
			List<String> there = this.members.get(0).lines().lines();
			return new HashSet<>(there).containsAll(lines)
					&& this.members.stream().allMatch((member) -> member.lines().lines().equals(there));
		});
	}

	/** Takes a snapshot, and retries until it succeeds. */
	static void snapshot(RaftMember member) {
		Loopback.soon().until(() -> member.snapshot().get(60, TimeUnit.SECONDS).isOk());
	}

	void cut(RaftMember one) {
		others(one).forEach((other) -> {
			one.links.breakCallsTo(other.address());
			other.links.breakCallsTo(one.address());
		});
	}

	void restore(RaftMember one) {
		others(one).forEach((other) -> {
			one.links.allowCallsTo(other.address());
			other.links.allowCallsTo(one.address());
		});
	}

	@Override
	public void close() {
		this.members.forEach(RaftMember::close);
	}

}

package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.liveness.LogLiveness;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Proposes the commands that no client sends, while this instance is the housekeeper: the
 * expiry of leases and entries, member reports, the limits and the format level. A single
 * thread calls {@link #tick}.
 */
final class Housekeeper implements LogLiveness.Host {

	/** Longer than any append takes while the database is healthy. */
	private static final Duration SLOW_APPEND = Duration.ofSeconds(1);

	/** After this time without an append, the others may have been cut off as well. */
	private static final Duration OUTAGE = Duration.ofSeconds(3);

	private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

	private static final Logger logger = Loggers.get(Housekeeper.class);

	private final LogContext context;

	private final Replica replica;

	private final Instances instances;

	private final LogAppender appender;

	private final GroupCommit commits;

	private final LogLiveness liveness;

	private final AtomicBoolean configuring = new AtomicBoolean();

	private boolean inOutage;

	Housekeeper(LogContext context, Replica replica, Instances instances, LogAppender appender, GroupCommit commits) {
		this.context = context;
		this.replica = replica;
		this.instances = instances;
		this.appender = appender;
		this.commits = commits;
		this.liveness = new LogLiveness(replica::state, REPORT_INTERVAL, context.clock(), this);
	}

	LogLiveness liveness() {
		return this.liveness;
	}

	/** Returns the nanoseconds until the next call is needed. */
	long tick() {
		Trouble trouble = this.appender.trouble();
		if (trouble.hasFailed() || trouble.lastsLongerThan(SLOW_APPEND)) {
			this.inOutage |= trouble.lastsLongerThan(OUTAGE);
			this.liveness.pause();
			return Long.MAX_VALUE;
		}
		if (this.inOutage) {
			this.inOutage = false;
			this.liveness.restart();
		}
		boolean acts = this.instances.isHousekeeper();
		if (acts) {
			configure();
		}
		return this.liveness.tick(acts);
	}

	/** Proposes the limits and the format level if the instances call for other ones. */
	void configure() {
		ClusterState state = this.replica.state();
		List<Limits> wishes = this.instances.wantedLimits();
		if (wishes.isEmpty() || !this.instances.isComplete()) {
			return;
		}
		Limits wanted = ClusterLimits.areChosen(state.limits()) ? ClusterLimits.next(state.limits(), wishes)
				: ClusterLimits.first(state.limits(), wishes);
		int level = Math.max(state.formatLevel(), this.instances.formatLevel());
		boolean changes = level != state.formatLevel() || !wanted.equals(state.limits());
		if (changes && this.configuring.compareAndSet(false, true)) {
			Configure change = Configure.newBuilder().setLimits(wanted).setFormatLevel(level).build();
			this.commits.submit(Command.newBuilder().setConfigure(change).build(),
					(reply) -> configured(reply, level > state.formatLevel()),
					(refusal) -> this.configuring.set(false));
		}
	}

	private void configured(Reply reply, boolean upgraded) {
		if (reply.hasFailure()) {
			// The same limits would fail again, and would fill the log.
			logger.error("Failed to update the limits of the cluster: {}", FailureText.of(reply.getFailure()));
			return;
		}
		this.configuring.set(false);
		if (upgraded) {
			Upgrade.announce(this.context, this.replica.state());
		}
	}

	@Override
	public void propose(Command command, Runnable applied, Runnable failed) {
		this.commits.submit(command, (reply) -> (reply.hasFailure() ? failed : applied).run(),
				(refusal) -> failed.run());
	}

	@Override
	public ClusterState confirmedState() {
		return Objects.requireNonNull(this.appender.lastConfirmed()).state();
	}

	@Override
	public void leasesExpired(int leases) {
		this.context.instrumentation().leasesExpired(leases);
	}

}

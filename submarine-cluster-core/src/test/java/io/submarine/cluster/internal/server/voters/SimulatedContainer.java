package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.SimulatedNetwork.Disk;
import org.jspecify.annotations.Nullable;

/**
 * A pod of Kubernetes or a container of Compose: a disk, and a process that is started
 * again when it crashes. The process treats its server as {@code JRaftClusterServer}
 * does. A pod keeps its address, and is listed, for as long as it exists; a container
 * only while its process runs.
 */
final class SimulatedContainer {

	private static final long NEVER = Long.MAX_VALUE;

	final Release release;

	final String zone;

	final Disk disk;

	final long createdMillis;

	/** {@code null} while the name does not list it. */
	@Nullable ServerAddress address;

	/** {@code null} while its port is closed. */
	@Nullable SimulatedInstance server;

	/** If set, its DNS answers as at this moment, for as long as the rules allow that. */
	@Nullable Long cachedMillis;

	boolean reachesDns = true;

	/** If set, the DNS lookups of this container hang until this future completes. */
	@Nullable CompletableFuture<?> resolver;

	/** Whether the selector of the Service matches this pod. */
	boolean listed = true;

	/**
	 * Whether this pod is added to DNS when a leader that is shutting down promotes it.
	 * The guarantees of DNS discovery require that DNS lists every voter, because other
	 * pods could otherwise bootstrap a second cluster. A pod that any other leader
	 * promotes stays unlisted, so that the simulation detects that mistake.
	 */
	boolean isListedAsLastResort;

	/** If set, every DNS lookup of this container returns these addresses. */
	@Nullable List<ServerAddress> wrongDns;

	ServerAddress dnsName = SimulatedPlatform.NAME;

	boolean ephemeral;

	Duration heartbeatTimeout;

	boolean hasMachine = true;

	/**
	 * Whether the proxy of a service mesh has exited, so that all connections are
	 * refused.
	 */
	boolean hasLostProxy;

	/** The data set that last confirmed the lock of this container's application. */
	long lockDataSet;

	long lockTrustedUntilMillis;

	/** How much longer than usual the application takes to become ready. */
	Duration slowStart = Duration.ZERO;

	private final SimulatedPlatform platform;

	private final String name;

	private boolean processRuns;

	/** When the process, or only its server, starts next. */
	private long startMillis;

	/** When the application has finished starting. */
	private long readyMillis = NEVER;

	private long resumeMillis;

	/** {@code null} unless it was told to stop. */
	private @Nullable StopDeadline stopDeadline;

	private long stoppingNanos;

	private long drainedMillis;

	private long removalMillis = NEVER;

	private @Nullable Runnable changeOfFiles;

	SimulatedContainer(SimulatedPlatform platform, String name, Release release) {
		this.platform = platform;
		this.name = name;
		this.release = release;
		this.ephemeral = platform.ephemeral;
		this.heartbeatTimeout = platform.heartbeatTimeout;
		this.createdMillis = platform.wallMillis();
		this.zone = "zone-" + platform.random.nextInt(platform.zones);
		this.address = platform.ephemeral ? platform.freeAddress() : null;
		this.disk = new Disk(platform.newIdentity(SimulatedPlatform.NAME));
		this.startMillis = inSeconds(platform.leastStartSeconds, 10);
	}

	private long now() {
		return this.platform.wallMillis();
	}

	private long inSeconds(int least, int most) {
		return now() + this.platform.random.nextLong(least * 1000L, most * 1000L);
	}

	private void note(String event) {
		this.platform.note(this + " " + event);
	}

	/** Lets the process start, go on or end. */
	void turn() {
		SimulatedInstance present = this.server;
		if (present != null) {
			present.paused = now() < this.resumeMillis;
		}
		if (present != null && !present.running) {
			crash(Duration.ofSeconds(2));
		}
		else if (isStopping() && this.processRuns && hasStopped()) {
			note("stops");
			endProcess();
		}
		else if (this.processRuns && this.release.crashes() && now() >= this.readyMillis) {
			crash(Duration.ofSeconds(10));
		}
		else if (this.changeOfFiles != null && now() >= this.resumeMillis) {
			this.changeOfFiles.run();
			closePort();
			this.startMillis = inSeconds(0, 4);
		}
		else if (present == null && now() >= this.startMillis && now() >= this.resumeMillis
				&& this.release.number() != Release.WRONG_IMAGE.number()) {
			startServer();
		}
		if (this.server != null && !this.server.paused) {
			if (isStopping()) {
				this.server.driver.applicationStopping(this.stoppingNanos);
			}
			else if (now() >= this.readyMillis) {
				this.server.driver.applicationReady();
			}
		}
	}

	private boolean hasStopped() {
		boolean copying = this.server != null && !this.server.driver.newcomers().isEmpty();
		return Objects.requireNonNull(this.stopDeadline).hasPassed(this.platform.nanoTime(), copying)
				|| this.platform.nanoTime() - this.stoppingNanos >= this.platform.gracePeriod.toNanos()
				|| (now() >= this.drainedMillis && this.server != null && !this.server.paused
						&& this.server.driver.mayStop());
	}

	private void startServer() {
		ServerAddress at = (this.address != null) ? this.address : this.platform.freeAddress();
		this.address = at;
		if (!this.processRuns) {
			this.processRuns = true;
			this.readyMillis = inSeconds(1, 8) + this.slowStart.toMillis();
			note("starts at " + at.host());
		}
		this.disk.identity = this.platform.atStart(this.disk.identity, at);
		this.startMillis = NEVER;
		this.server = new SimulatedInstance(this.platform, this, at);
		this.platform.servers.put(at, this.server);
		this.server.start();
	}

	private void closePort() {
		if (this.server != null) {
			this.server.running = false;
			this.platform.servers.remove(this.server.address);
		}
		this.server = null;
		this.changeOfFiles = null;
	}

	private void endProcess() {
		closePort();
		this.processRuns = false;
		this.lockDataSet = 0;
		this.startMillis = NEVER;
		this.readyMillis = NEVER;
		this.resumeMillis = 0;
		this.address = this.platform.ephemeral ? this.address : null;
	}

	/** Soon closes the port, changes the files, and later starts the server again. */
	void restartServer(Runnable change) {
		if (this.changeOfFiles == null) {
			this.changeOfFiles = change;
		}
	}

	/** Ends the process at once. It starts again after a time, unless it was stopping. */
	void crash(Duration backOff) {
		note("crashes");
		endProcess();
		if (!isStopping()) {
			this.startMillis = now() + backOff.toMillis();
		}
	}

	void pause(Duration duration) {
		note("pauses for " + duration.toSeconds() + " s");
		this.resumeMillis = now() + duration.toMillis();
	}

	/** Begins an orderly stop. The disk stays. */
	void stop() {
		if (!isStopping()) {
			note("is told to stop");
			this.stoppingNanos = this.platform.nanoTime();
			this.stopDeadline = new StopDeadline(this.stoppingNanos, this.platform.stopTimeout);
			this.drainedMillis = inSeconds(0, 2);
			this.startMillis = this.processRuns ? this.startMillis : NEVER;
		}
	}

	/** Starts a container that has stopped, or is waiting for its restart. */
	void start() {
		if (!this.processRuns && !isDeleted()) {
			this.stopDeadline = null;
			this.startMillis = Math.min(this.startMillis, inSeconds(0, 3));
		}
	}

	/** Begins an orderly stop, after which the disk is gone. */
	void delete() {
		stop();
		this.removalMillis = Math.min(this.removalMillis, now());
	}

	/** Ends the process and the disk at once. A pod stays under the name for a time. */
	void loseMachine(Duration listed) {
		note("loses its machine");
		this.hasMachine = false;
		endProcess();
		this.disk.log.clear();
		this.disk.movedAside = null;
		this.stopDeadline = new StopDeadline(this.platform.nanoTime(), this.platform.stopTimeout);
		this.removalMillis = now() + listed.toMillis();
	}

	boolean runs() {
		return this.processRuns;
	}

	boolean isStopping() {
		return this.stopDeadline != null;
	}

	boolean isDeleted() {
		return this.removalMillis != NEVER;
	}

	boolean isGone() {
		return !this.processRuns && now() >= this.removalMillis;
	}

	boolean hasVote() {
		return this.server != null && this.server.driver.hasVote();
	}

	/** As a readiness probe that includes the health of the cluster sees it. */
	boolean isReady() {
		return this.server != null && !this.server.paused && now() >= this.readyMillis && !this.release.crashes()
				&& !isStopping() && this.server.status().leader() != null && (hasVote() || this.server.isClient());
	}

	/** For the message of a failure. */
	String describe() {
		return (this.server == null) ? this + " is down"
				: "%s (%s at %s, data set %s) waits for: %s".formatted(this,
						SimulatedNode.names(List.of(this.server.peer)), this.server.address.host(),
						SimulatedNetwork.number(this.disk.identity.dataSet()), this.server.waitingFor);
	}

	@Override
	public String toString() {
		return this.name;
	}

	/**
	 * A version of the application.
	 *
	 * @param crashes whether each process dies just before it has finished starting
	 */
	record Release(int number, int formatLevel, boolean crashes) {

		static final Release FIRST = new Release(1, 1, false);

		/** A release whose pods get an address but never start. */
		static final Release WRONG_IMAGE = new Release(0, 1, false);

		Release next() {
			return new Release(this.number + 1, this.formatLevel, false);
		}

	}

}

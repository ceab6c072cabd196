package io.submarine.cluster.internal.server.sql;

import java.util.Objects;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.ClusterLimits;

/**
 * What this process tells the other instances about itself. It outlives a reload. This
 * class is thread-safe.
 */
final class Identity {

	/** The lowest port number that no service is registered for. */
	private static final int FIRST_UNREGISTERED_PORT = 49_152;

	private static final int PORTS = 65_536;

	private final LogSettings settings;

	private final RandomGenerator random;

	private final long writer;

	private final Limits limits;

	private volatile ServerAddress address;

	private volatile boolean ready;

	private volatile boolean drained;

	Identity(LogSettings settings, RandomGenerator random) {
		this.settings = settings;
		this.random = random;
		this.writer = random.nextLong();
		this.limits = ClusterLimits.wanted(settings.limits(), ClusterLimits.storeShare(settings.heapBytes()));
		this.address = (settings.self().port() != 0) ? settings.self() : randomAddress();
	}

	long writer() {
		return this.writer;
	}

	/** Returns the limits that this instance would choose if it were the only server. */
	Limits limits() {
		return this.limits;
	}

	ServerAddress address() {
		return this.address;
	}

	/** Returns the name under which this instance appears in its own view. */
	String name() {
		return Objects.requireNonNullElseGet(this.settings.clientName(), this.address::toString);
	}

	/** Gives up an address that another instance uses too. */
	void chooseAnotherAddress() {
		this.address = randomAddress();
	}

	private synchronized ServerAddress randomAddress() {
		return new ServerAddress(this.settings.self().host(), this.random.nextInt(FIRST_UNREGISTERED_PORT, PORTS));
	}

	void setReady() {
		this.ready = true;
	}

	boolean isDrained() {
		return this.drained;
	}

	void setDrained(boolean drained) {
		this.drained = drained;
	}

	InstanceReport.Builder report() {
		InstanceReport.Builder report = InstanceReport.newBuilder()
			.setReady(this.ready)
			.setDrained(this.drained)
			.setFormatLevel(this.settings.formatLevel());
		return this.settings.isClient() ? report : report.setAddress(this.address.toString()).setLimits(this.limits);
	}

}

package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

import io.submarine.cluster.internal.protocol.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Options that make a write conditional or control the lifetime of the entry. By default,
 * a write is unconditional, and the entry exists until it is deleted.
 * <p>
 * You can combine one condition with one lifetime option, for example
 * {@code put(key, value, ifAbsent(), expireAfter(time))}. Any other combination causes an
 * {@link IllegalArgumentException}. Options are immutable and are compared by value.
 */
public final class WriteOptions {

	private static final WriteOptions NONE = new WriteOptions(null, null);

	private static final WriteOptions KEEP = new WriteOptions(null, new Life(Life.Kind.KEEP, 0));

	final @Nullable Condition condition;

	final @Nullable Life life;

	private WriteOptions(@Nullable Condition condition, @Nullable Life life) {
		this.condition = condition;
		this.life = life;
	}

	/**
	 * Applies the write only if the key does not exist.
	 * @return the option
	 */
	public static WriteOptions ifAbsent() {
		return new WriteOptions(new Condition(Condition.Subject.VERSION, 0), null);
	}

	/**
	 * Applies the write only if the entry has not been modified or deleted since it was
	 * read. The entry keeps its expiration time and lease unless you also pass a lifetime
	 * option.
	 * @param entry the entry that was read earlier
	 * @return the option
	 */
	public static WriteOptions ifUnchanged(MetadataEntry<?> entry) {
		return ifRevision(entry.modRevision());
	}

	/**
	 * Applies the write only if the entry was last modified at the given revision. The
	 * entry keeps its expiration time and lease unless you also pass a lifetime option.
	 * @param modRevision the expected {@linkplain MetadataEntry#modRevision()
	 * modification revision}
	 * @return the option
	 * @throws IllegalArgumentException if the revision is not positive
	 */
	public static WriteOptions ifRevision(long modRevision) {
		return new WriteOptions(new Condition(Condition.Subject.REVISION, positive("revision", modRevision)), null);
	}

	/**
	 * Applies the write only if the entry has the given version. The entry keeps its
	 * expiration time and lease unless you also pass a lifetime option.
	 * <p>
	 * The version restarts at 1 if a key is deleted and created again. If you need to
	 * detect that case, use {@link #ifRevision} instead.
	 * @param version the expected {@linkplain MetadataEntry#version() version}
	 * @return the option
	 * @throws IllegalArgumentException if the version is not positive
	 */
	public static WriteOptions ifVersion(long version) {
		return new WriteOptions(new Condition(Condition.Subject.VERSION, positive("version", version)), null);
	}

	/**
	 * Sets a time to live, after which the cluster deletes the entry. The time is
	 * measured from this write, and neither Raft leader elections nor server restarts
	 * change when the entry expires.
	 * <p>
	 * Each {@code put} or {@code update} with this option restarts the time to live. To
	 * prevent that, use {@link #expireAfterCreation}. An {@code increment} never restarts
	 * it.
	 * <p>
	 * The deletion can be up to one second late, or later if tens of thousands of entries
	 * expire at the same time. If the cluster has no quorum when the entry expires, the
	 * entry is deleted as soon as the quorum is restored.
	 * <p>
	 * Servers measure the time with monotonic clocks. The system clock is used only if a
	 * server becomes the Raft leader before it has applied any new change since its
	 * startup. That server uses its system clock to estimate how long all servers were
	 * down.
	 * @param time the time to live, from 1 ms to 10 years
	 * @return the option
	 * @throws IllegalArgumentException if the time is out of range
	 */
	public static WriteOptions expireAfter(Duration time) {
		return expiry(Life.Kind.EXPIRE, time);
	}

	/**
	 * Sets a time to live only if the write creates the entry. An existing entry keeps
	 * its expiration time and lease, so an entry that is written continuously still
	 * expires. An existing entry without a time to live does not get one. The time is
	 * measured as described for {@link #expireAfter}.
	 * @param time the time to live, from 1 ms to 10 years
	 * @return the option
	 * @throws IllegalArgumentException if the time is out of range
	 */
	public static WriteOptions expireAfterCreation(Duration time) {
		return expiry(Life.Kind.KEEP, time);
	}

	private static WriteOptions expiry(Life.Kind kind, Duration time) {
		if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(3_653)) > 0) {
			throw new IllegalArgumentException(
					"The time to live must be between 1 ms and 10 years, but is %s".formatted(time));
		}
		return new WriteOptions(null, new Life(kind, time.toMillis()));
	}

	/**
	 * Retains the expiration time and the lease of the existing entry, which an
	 * unconditional write would otherwise remove.
	 * @return the option
	 */
	public static WriteOptions keepExpiry() {
		return KEEP;
	}

	/**
	 * Attaches the entry to a lease. The cluster deletes the entry when the lease expires
	 * or is revoked.
	 * @param leaseId the ID of the lease, as returned by {@link ClusterLease#id()} or
	 * {@link ClusterLeases#grant}
	 * @return the option
	 * @throws IllegalArgumentException if the ID is not positive
	 */
	public static WriteOptions lease(long leaseId) {
		return new WriteOptions(null, new Life(Life.Kind.LEASE, positive("lease ID", leaseId)));
	}

	private static long positive(String what, long number) {
		if (number < 1) {
			throw new IllegalArgumentException("The %s must be positive, but is %s".formatted(what, number));
		}
		return number;
	}

	static WriteOptions of(WriteOptions... options) {
		WriteOptions all = NONE;
		for (WriteOptions one : options) {
			if ((all.condition != null && one.condition != null) || (all.life != null && one.life != null)) {
				throw new IllegalArgumentException(
						"%s and %s cannot be combined. A write accepts at most one condition and one lifetime option."
							.formatted(all, one));
			}
			all = new WriteOptions((one.condition != null) ? one.condition : all.condition,
					(one.life != null) ? one.life : all.life);
		}
		return all;
	}

	/**
	 * Merges the options and rejects any condition. Used by operations that define their
	 * own condition or do not support one.
	 */
	static WriteOptions unconditional(String method, WriteOptions... options) {
		WriteOptions all = of(options);
		if (all.condition != null) {
			throw new IllegalArgumentException(
					"A condition is not allowed in the options for %s, but the options are %s".formatted(method, all));
		}
		return all;
	}

	/**
	 * Returns the effective lifetime option. If none was given and the write is
	 * conditional on the revision or version of an existing entry, the entry keeps its
	 * expiration time and lease.
	 */
	@Nullable Life life() {
		return (this.life == null && this.condition != null && this.condition.number() != 0) ? KEEP.life : this.life;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof WriteOptions that && Objects.equals(this.condition, that.condition)
				&& Objects.equals(this.life, that.life);
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.condition, this.life);
	}

	@Override
	public String toString() {
		return "WriteOptions[%s, %s]".formatted((this.condition != null) ? this.condition : "always",
				(this.life != null) ? this.life : "until deleted");
	}

	/**
	 * The state that the current entry must have for a conditional write to be applied.
	 * Version 0 means that the key must not exist.
	 */
	record Condition(Subject subject, long number) {

		/**
		 * Returns whether the given entry meets this condition. A missing entry is
		 * represented by the default protobuf message, whose version and revisions are 0.
		 */
		boolean holds(Entry present) {
			return (this.subject == Subject.PRESENT) ? present.getVersion() != 0 : of(present).number == this.number;
		}

		/**
		 * Returns the actual state of the given entry in the form of a condition: its
		 * revision if this condition checks the revision, and its version otherwise.
		 */
		Condition of(Entry present) {
			return (this.subject == Subject.REVISION) ? new Condition(Subject.REVISION, present.getModRevision())
					: new Condition(Subject.VERSION, present.getVersion());
		}

		@Override
		public String toString() {
			if (this.subject == Subject.PRESENT) {
				return "an entry";
			}
			return (this.number == 0) ? "no entry" : this.subject.name().toLowerCase(Locale.ROOT) + " " + this.number;
		}

		enum Subject {

			PRESENT, VERSION, REVISION

		}

	}

	/**
	 * The lifetime option of a write. The {@code number} is the time to live in
	 * milliseconds for {@code EXPIRE} and the lease ID for {@code LEASE}. For
	 * {@code KEEP}, it is the time to live of a newly created entry, or 0 for none.
	 */
	record Life(Kind kind, long number) {

		enum Kind {

			KEEP, EXPIRE, LEASE

		}

	}

}

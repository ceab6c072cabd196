package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

import io.submarine.cluster.internal.protocol.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a change, and how long the entry lives. Without options, a change is
 * made unconditionally, and the entry lives until it is deleted. One condition and one
 * life time can be combined: {@code put(key, value, ifAbsent(), expireAfter(time))}.
 * Other combinations are rejected with an {@link IllegalArgumentException}. Immutable,
 * and equal by content.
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
	 * Changes the key only if it has no entry.
	 * @return the option
	 */
	public static WriteOptions ifAbsent() {
		return new WriteOptions(new Condition(Condition.Subject.VERSION, 0), null);
	}

	/**
	 * Changes the entry only if it was not changed since it was read. The entry keeps its
	 * expiry and lease unless another option sets them.
	 * @param entry the entry as read
	 * @return the option
	 */
	public static WriteOptions ifUnchanged(MetadataEntry<?> entry) {
		return ifRevision(entry.modRevision());
	}

	/**
	 * Changes the entry only if its last change has a certain revision. The entry keeps
	 * its expiry and lease unless another option sets them.
	 * @param modRevision the revision, from 1
	 * @return the option
	 */
	public static WriteOptions ifRevision(long modRevision) {
		return new WriteOptions(new Condition(Condition.Subject.REVISION, positive("revision", modRevision)), null);
	}

	/**
	 * Changes the entry only if it has a certain version. The entry keeps its expiry and
	 * lease unless another option sets them.
	 * <p>
	 * Versions start again at 1 when a key is deleted and created again. To detect that,
	 * use {@link #ifRevision}.
	 * @param version the version, from 1
	 * @return the option
	 */
	public static WriteOptions ifVersion(long version) {
		return new WriteOptions(new Condition(Condition.Subject.VERSION, positive("version", version)), null);
	}

	/**
	 * Deletes the entry after a time, counted from this write. Elections and restarts of
	 * servers do not change that time. The deletion is up to one second late, or more
	 * while tens of thousands of entries expire together. Without a quorum, the entry is
	 * deleted as soon as there is one again.
	 * <p>
	 * The time is measured by monotonic clocks. Only a leader that has applied no new
	 * change since its start uses its wall clock, to find out how long all servers were
	 * down.
	 * @param time how long the entry lives, from 1 ms to 10 years
	 * @return the option
	 */
	public static WriteOptions expireAfter(Duration time) {
		if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(3_653)) > 0) {
			throw new IllegalArgumentException("a time of %s is not between 1 ms and 10 years".formatted(time));
		}
		return new WriteOptions(null, new Life(Life.Kind.EXPIRE, time.toMillis()));
	}

	/**
	 * Keeps the expiry and the lease that the entry has.
	 * @return the option
	 */
	public static WriteOptions keepExpiry() {
		return KEEP;
	}

	/**
	 * Binds the entry to a lease. The entry is deleted when the lease ends.
	 * @param leaseId the lease
	 * @return the option
	 */
	public static WriteOptions lease(long leaseId) {
		return new WriteOptions(null, new Life(Life.Kind.LEASE, positive("lease", leaseId)));
	}

	private static long positive(String what, long number) {
		if (number < 1) {
			throw new IllegalArgumentException("%s %s is not positive".formatted(what, number));
		}
		return number;
	}

	static WriteOptions of(WriteOptions... options) {
		WriteOptions all = NONE;
		for (WriteOptions one : options) {
			if ((all.condition != null && one.condition != null) || (all.life != null && one.life != null)) {
				throw new IllegalArgumentException("%s and %s cannot be combined".formatted(all, one));
			}
			all = new WriteOptions((one.condition != null) ? one.condition : all.condition,
					(one.life != null) ? one.life : all.life);
		}
		return all;
	}

	/** For methods that have their own condition, or none. */
	static WriteOptions unconditional(String method, WriteOptions... options) {
		WriteOptions all = of(options);
		if (all.condition != null) {
			throw new IllegalArgumentException("%s takes no condition: %s".formatted(method, all));
		}
		return all;
	}

	/** A change of an entry that was read keeps its expiry and lease. */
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

	/** What the present entry must have. Version 0 means that there is no entry. */
	record Condition(Subject subject, long number) {

		/** An absent entry is the default message, whose numbers are 0. */
		boolean holds(Entry present) {
			return (this.subject == Subject.PRESENT) ? present.getVersion() != 0 : of(present).number == this.number;
		}

		/** The same attribute of the present entry. */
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

	/** What ends the entry: a time in milliseconds or a lease. */
	record Life(Kind kind, long number) {

		enum Kind {

			KEEP, EXPIRE, LEASE

		}

	}

}

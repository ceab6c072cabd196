package io.submarine.cluster;

/**
 * Reports that a watch or an event listener has missed changes. Any data may have changed
 * in the meantime, so you should reload the state that you depend on.
 * <p>
 * With the cause {@link Cause#NOT_RETAINED}, the missed changes are exactly those whose
 * revisions lie in the range. In database mode, revisions are not consecutive, so the
 * size of the range is not the number of missed changes. With
 * {@link Cause#EVENT_SKIPPED}, the range is the revision of the event. With the other
 * causes, the missed changes are unknown, and the gap ranges from revision 1 to the
 * current revision, which is 0 if nothing has been written yet.
 *
 * @param fromRevision the first revision of the gap
 * @param toRevision the last revision of the gap
 * @param cause why the changes were missed
 */
public record FeedGap(long fromRevision, long toRevision, Cause cause) {

	/**
	 * Creates a gap of revisions that the cluster no longer retains.
	 * @param fromRevision the first missed revision
	 * @param toRevision the last missed revision
	 */
	public FeedGap(long fromRevision, long toRevision) {
		this(fromRevision, toRevision, Cause.NOT_RETAINED);
	}

	/**
	 * Describes the gap for a log message. The wording can change in any release.
	 */
	@Override
	public String toString() {
		return switch (this.cause) {
			case NOT_RETAINED ->
				"revisions %s to %s, which the cluster no longer retains".formatted(this.fromRevision, this.toRevision);
			case DATA_REPLACED -> "any changes that were still undelivered when the cluster continued with a new "
					+ "change feed after a restore, a recovery or a bootstrap";
			case POSITION_LOST -> "any changes since its last shutdown, because its saved position could not be read";
			case EVENTS_LOST -> "any events that an instance could not publish after their transactions had committed";
			case EVENT_SKIPPED ->
				"the event at revision %s, which it could not deserialize or handle".formatted(this.toRevision);
		};
	}

	/**
	 * The reasons for a gap.
	 */
	public enum Cause {

		/**
		 * The reader was disconnected or too slow, and the change feed no longer retains
		 * the revisions.
		 */
		NOT_RETAINED,

		/**
		 * The cluster's data was replaced by a restore, a recovery or the bootstrap of a
		 * new, empty cluster. Discard all revisions that you have stored, because
		 * subsequent revisions may be lower.
		 */
		DATA_REPLACED,

		/**
		 * The position that an event listener had saved could not be read.
		 */
		POSITION_LOST,

		/**
		 * An event of a committed database transaction could not be published, or an
		 * instance that publishes such events without the outbox has crashed or lost its
		 * connection. Only readers of events receive this cause.
		 */
		EVENTS_LOST,

		/**
		 * The reader could not deserialize an event, or the last attempt of a listener
		 * method to handle the event has failed. Only that reader receives the gap.
		 */
		EVENT_SKIPPED

	}

}

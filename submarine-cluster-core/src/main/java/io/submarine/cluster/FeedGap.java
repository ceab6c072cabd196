package io.submarine.cluster;

/**
 * A range of revisions that a watch or an event listener has missed because the cluster
 * no longer retains those changes in its change feed. Any data may have changed within
 * this range, so you should reload the state that you depend on.
 * <p>
 * A gap is also reported if the cluster's data was replaced by a restore, a recovery or
 * the bootstrap of a new, empty cluster. The gap then ranges from revision 1 to the
 * current revision of the new data, which is 0 if nothing has been written yet. In this
 * case, discard all revisions that you have stored, because subsequent revisions may be
 * lower.
 *
 * @param fromRevision the first missed revision
 * @param toRevision the last missed revision
 */
public record FeedGap(long fromRevision, long toRevision) {

}

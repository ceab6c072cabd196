package io.submarine.cluster;

/**
 * A range of changes that a watch or listener has missed, because the cluster no longer
 * keeps them. Anything may have changed between these revisions: read again what must be
 * known.
 * <p>
 * If the data of the cluster was replaced, by a restore, a recovery or a new, empty
 * cluster, the gap reaches from 1 to the present revision of the new data. That is 0 if
 * it has no change yet. Forget all earlier revisions then: those that follow may be
 * lower.
 *
 * @param fromRevision the first revision missed
 * @param toRevision the last revision missed
 */
public record FeedGap(long fromRevision, long toRevision) {

}

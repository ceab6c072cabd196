package io.submarine.cluster.internal.stats;

/**
 * The usage of one quota for transient entries or tasks. The counters are replicated, so
 * they cover the whole cluster and survive restarts.
 *
 * @param name {@code sessions}, {@code anonymous-sessions}, {@code rate-limits} or
 * {@code tasks}
 * @param entries the number of sessions, rate limits or tasks, without index entries
 * @param bytes the size of the entries in bytes, measured in the same way as for the
 * limit
 * @param maxBytes the size of the quota in bytes
 * @param evictions the number of entries that were deleted to make room for other entries
 * @param rejections the number of writes that were rejected because the quota was full
 */
public record QuotaUsage(String name, int entries, long bytes, long maxBytes, long evictions, long rejections) {

	public static final String TASKS = "tasks";

}

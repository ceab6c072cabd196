package io.submarine.cluster.internal.database;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

import org.springframework.util.ReflectionUtils;

/**
 * Keeps the database tables of one cluster in memory, for tests that do not need SQL.
 */
public final class InMemoryRegistry implements Registry {

	private @Nullable ClusterRow cluster;

	private TreePMap<Long, InstanceRow> instances = TreePMap.empty();

	private TreePMap<LogPosition, TreePMap<Integer, Chunk>> backups = TreePMap.empty();

	private boolean restored;

	/** Returns a copy, which can serve as a dump or as a replica. */
	public synchronized InMemoryRegistry dump() {
		InMemoryRegistry copy = new InMemoryRegistry();
		copy.restore(this);
		copy.restored = this.restored;
		return copy;
	}

	public synchronized void restore(InMemoryRegistry dump) {
		this.restored = true;
		this.cluster = dump.cluster;
		this.instances = dump.instances;
		this.backups = dump.backups;
	}

	public synchronized Set<LogPosition> backups() {
		return this.backups.keySet();
	}

	/** Returns a registry that passes each statement to the given connection. */
	public static Registry through(Link link) {
		return (Registry) Proxy.newProxyInstance(Registry.class.getClassLoader(), new Class<?>[] { Registry.class },
				(proxy, method, arguments) -> switch (method.getName()) {
					case "open", "close" -> null;
					case "isTemporary" -> false;
					default -> link.execute(method.getName(),
							(tables) -> ReflectionUtils.invokeMethod(method, tables, arguments));
				});
	}

	@Override
	public void open() {
	}

	@Override
	public void close() {
	}

	@Override
	public boolean isTemporary() {
		return false;
	}

	@Override
	public synchronized @Nullable ClusterRow readCluster() {
		return this.cluster;
	}

	@Override
	public synchronized boolean insertCluster(ClusterRow row) {
		return this.cluster == null && set(row);
	}

	@Override
	public synchronized boolean replaceCluster(long expectedVersion, ClusterRow row) {
		return this.cluster != null && this.cluster.version() == expectedVersion && set(row);
	}

	@Override
	public synchronized boolean renew(long dataSet, long version, long leaseMillis, long lockMillis, long revision,
			long renewedMillis) {
		ClusterRow row = this.cluster;
		if (row == null || row.dataSet() != dataSet) {
			return false;
		}
		this.restored = false;
		RecentRenewals recent = row.recent();
		return set(new ClusterRow(dataSet, version, Math.max(row.leaseMillis(), leaseMillis),
				Math.max(row.lockMillis(), lockMillis), 0, LogPosition.NONE, Math.max(row.revision(), revision),
				row.secret(), Math.max(row.renewedMillis(), renewedMillis), new RecentRenewals(recent.id(),
						Math.max(recent.leaseMillis(), leaseMillis), Math.max(recent.lockMillis(), lockMillis)),
				row.sessionsAt()));
	}

	@Override
	public synchronized boolean mayBeRestored(long version) {
		return this.restored || this.cluster == null || this.cluster.version() != version;
	}

	private boolean set(ClusterRow row) {
		this.cluster = row;
		return true;
	}

	@Override
	public synchronized List<InstanceRow> readInstances() {
		return List.copyOf(this.instances.values());
	}

	@Override
	public synchronized void writeInstance(InstanceRow row) {
		this.instances = this.instances.plus(row.processId(), row);
	}

	@Override
	public synchronized void deleteInstance(long processId) {
		this.instances = this.instances.minus(processId);
	}

	@Override
	public synchronized LogPosition newestBackup() {
		LogPosition newest = LogPosition.NONE;
		for (LogPosition position : this.backups.keySet()) {
			TreePMap<Integer, Chunk> chunks = this.backups.get(position);
			if (chunks.lastEntry().getValue().last() && chunks.size() == chunks.lastKey() + 1) {
				newest = position;
			}
		}
		return newest;
	}

	@Override
	public synchronized void writeChunk(LogPosition backup, int number, Chunk chunk) {
		if (readChunk(backup, number) == null) {
			this.backups = this.backups.plus(backup, chunks(backup).plus(number, chunk));
		}
	}

	@Override
	public synchronized void deleteAbandonedBackups(LogPosition before) {
		this.backups = this.backups.minusAll(this.backups.headMap(before, false)
			.descendingKeySet()
			.stream()
			.filter((position) -> !chunks(position).lastEntry().getValue().last())
			.skip(1)
			.toList());
	}

	private TreePMap<Integer, Chunk> chunks(LogPosition backup) {
		return this.backups.getOrDefault(backup, TreePMap.empty());
	}

	@Override
	public synchronized @Nullable Chunk readChunk(LogPosition backup, int number) {
		return chunks(backup).get(number);
	}

	@Override
	public synchronized void deleteBackupsBefore(LogPosition backup, LogPosition except) {
		this.backups = this.backups.minusAll(this.backups.headMap(backup, false).minus(except).keySet());
	}

	/** A connection that can delay a statement, fail it, or run it on other tables. */
	public interface Link {

		Object execute(String operation, Function<Registry, Object> statement);

	}

}

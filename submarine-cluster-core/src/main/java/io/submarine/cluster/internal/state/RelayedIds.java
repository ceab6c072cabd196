package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.OutboxRecord;
import org.pcollections.TreePSet;

/**
 * The IDs of the rows of one outbox that have been applied. An ID is remembered for as
 * long as its row may exist, and for at least one full generation after that. Immutable.
 *
 * @param generation the number of times that {@code recent} has replaced {@code older}
 * @param sent the rows of this generation that may still exist
 * @param leftBehind the rows of earlier generations that may still exist
 * @param recent the rows whose deletion was reported in this generation
 * @param older the rows whose deletion was reported in the previous generation
 */
record RelayedIds(long generation, TreePSet<Long> sent, TreePSet<Long> leftBehind, TreePSet<Long> recent,
		TreePSet<Long> older) {

	static final int GENERATION_SIZE = 10_000;

	static final RelayedIds NONE = of(OutboxRecord.getDefaultInstance());

	static RelayedIds of(OutboxRecord record) {
		return new RelayedIds(record.getGeneration(), TreePSet.from(record.getSentList()),
				TreePSet.from(record.getLeftBehindList()), TreePSet.from(record.getRecentList()),
				TreePSet.from(record.getOlderList()));
	}

	OutboxRecord.Builder toRecord(String outbox) {
		return OutboxRecord.newBuilder()
			.setOutbox(outbox)
			.setGeneration(this.generation)
			.addAllSent(this.sent)
			.addAllLeftBehind(this.leftBehind)
			.addAllRecent(this.recent)
			.addAllOlder(this.older);
	}

	int size() {
		return this.sent.size() + this.leftBehind.size() + this.recent.size() + this.older.size();
	}

	/** Returns whether no row that existed during a generation has been forgotten. */
	boolean remembers(long earlier) {
		return earlier >= Math.max(0, this.generation - 1) && earlier <= this.generation;
	}

	boolean contains(long id) {
		return mayExist(id) || this.recent.contains(id) || this.older.contains(id);
	}

	private boolean mayExist(long id) {
		return this.sent.contains(id) || this.leftBehind.contains(id);
	}

	RelayedIds withSent(long id) {
		return new RelayedIds(this.generation, this.sent.plus(id), this.leftBehind, this.recent, this.older);
	}

	RelayedIds withDeleted(long id) {
		if (!mayExist(id)) {
			return this;
		}
		TreePSet<Long> stillSent = this.sent.minus(id);
		TreePSet<Long> stillLeft = this.leftBehind.minus(id);
		TreePSet<Long> deleted = this.recent.plus(id);
		return (deleted.size() < GENERATION_SIZE)
				? new RelayedIds(this.generation, stillSent, stillLeft, deleted, this.older) : new RelayedIds(
						this.generation + 1, TreePSet.empty(), stillLeft.plusAll(stillSent), TreePSet.empty(), deleted);
	}

}

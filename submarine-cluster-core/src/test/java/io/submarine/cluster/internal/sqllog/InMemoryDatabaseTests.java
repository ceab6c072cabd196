package io.submarine.cluster.internal.sqllog;

/** Verifies that the simulations run on a store that behaves like the real ones. */
class InMemoryDatabaseTests extends LogStoreContract {

	private final InMemoryDatabase database = new InMemoryDatabase(() -> 1_700_000_000_000L);

	@Override
	protected LogStore newStore() {
		return this.database.connect();
	}

}

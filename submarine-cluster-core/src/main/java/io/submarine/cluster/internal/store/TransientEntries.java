package io.submarine.cluster.internal.store;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes transient entries. All keys are complete keys that start with
 * {@code _cluster/transient/}. The parameter {@code what} describes the operation in
 * error messages, so it must not contain a session ID.
 * <p>
 * This class is thread-safe. The returned futures behave like those of
 * {@link ClusterClient}. In particular, they complete on engine threads.
 */
public final class TransientEntries {

	/**
	 * The longest time to live of an entry.
	 */
	public static final Duration MAX_TTL = Duration.ofDays(3_653);

	private static final int MAX_WRITES_PER_QUOTA = 64;

	private static final int MAX_SEGMENT_LENGTH = 128;

	private final ClusterClient client;

	private final Duration operationTimeout;

	private final Map<Quota, WriteWindow> windows = new EnumMap<>(Quota.class);

	/**
	 * Creates an instance that sends its requests through the given client.
	 * @param maxPending the number of writes that the client can have in flight, of which
	 * each quota may use a sixteenth
	 */
	public TransientEntries(ClusterClient client, Duration operationTimeout, int maxPending) {
		this.client = client;
		this.operationTimeout = operationTimeout;
		int size = Math.clamp(maxPending / 16, 1, MAX_WRITES_PER_QUOTA);
		Quotas.ALL.forEach((quota) -> this.windows.put(quota, new WriteWindow(client, size)));
	}

	/**
	 * Performs a linearizable read. The result can be an entry that has just expired but
	 * has not been deleted yet.
	 */
	public CompletableFuture<Optional<Entry>> get(String what, String key, Duration timeout) {
		return lookUp(what, key, timeout)
			.thenApply((found) -> found.hasEntry() ? Optional.of(found.getEntry()) : Optional.empty());
	}

	/**
	 * Performs a linearizable read whose result also describes an evicted bucket.
	 */
	public CompletableFuture<GetResult> lookUp(String what, String key, Duration timeout) {
		return this.client.query(what, query(key).build(), timeout).thenApply(QueryReply::getGet);
	}

	/**
	 * Reads an entry from one server, without a quorum. Transient changes take no
	 * revision, so the reply may lack even this instance's own writes.
	 */
	public CompletableFuture<QueryReply> getLocal(String what, String key, Duration timeout) {
		return this.client.query(what, query(key).setConsistency(Query.Consistency.LOCAL).build(), timeout);
	}

	/**
	 * Returns this instance's copy of an entry, which may be outdated, or {@code null} if
	 * it has none.
	 */
	public @Nullable Entry peek(String key) {
		LocalServer local = this.client.localServer();
		return (local != null) ? local.localGet(key) : null;
	}

	private static Query.Builder query(String key) {
		return Query.newBuilder().setGet(Get.newBuilder().setKey(key));
	}

	/**
	 * Performs a linearizable read of all entries under a prefix.
	 */
	public CompletableFuture<List<Entry>> list(String what, String prefix, Duration timeout) {
		Query query = Query.newBuilder().setList(ListQuery.newBuilder().setPrefix(prefix)).build();
		return new PrefixReader(this.client).read(what, query, timeout)
			.thenApply((reply) -> reply.getList().getEntriesList());
	}

	/**
	 * Commits a transaction. If too many writes are in flight for the given quota, the
	 * transaction first waits for its turn. The timeout includes that wait. Concurrent
	 * transactions may be applied in any order.
	 */
	public CompletableFuture<TransactionResult> commit(String what, Quota quota, Transaction transaction,
			Duration timeout) {
		Command command = Command.newBuilder().setReservedKeys(true).setTransaction(transaction).build();
		LocalServer local = this.client.localServer();
		Refusal overBudget = (local != null) ? local.budgetRefusal(command) : null;
		if (overBudget != null) {
			return CompletableFuture.failedFuture(new NotAppliedException(NotAppliedException.Reason.QUEUE_FULL,
					what + " was not applied, in order to protect the database: " + overBudget.getMessage(),
					new OverBudgetException()));
		}
		return Objects.requireNonNull(this.windows.get(quota))
			.write(what, owner(quota, transaction), command, timeout)
			.thenApply(Reply::getTransaction);
	}

	/**
	 * Returns whether a commit was rejected because its quota has written too much to the
	 * database. Unlike other failures, anybody can cause this one with a flood of
	 * requests.
	 */
	public static boolean isOverBudget(@Nullable Throwable failure) {
		return failure instanceof NotAppliedException
				&& Throwables.getCausalChain(failure).stream().anyMatch(OverBudgetException.class::isInstance);
	}

	/**
	 * Returns the party in whose turn a transaction is sent. A logout puts nothing into
	 * the quota, and ends by deleting an index entry, whose parent key identifies the
	 * user. It therefore waits neither for other users' logouts nor for its user's saves.
	 */
	private static String owner(Quota quota, Transaction transaction) {
		if (transaction.getSuccessCount() == 0) {
			return "";
		}
		Put put = transaction.getSuccess(0).getPut();
		String deleted = transaction.getSuccess(transaction.getSuccessCount() - 1).getDelete().getKey();
		return (put.getQuota() == quota) ? put.getOwner() : deleted.substring(0, deleted.lastIndexOf('/') + 1);
	}

	public Duration operationTimeout() {
		return this.operationTimeout;
	}

	/**
	 * Returns the executor for the steps of an operation, which must not complete the
	 * application's futures.
	 */
	public Executor steps() {
		return this.client.services();
	}

	/**
	 * Returns the executor for application code.
	 */
	public Executor callbacks() {
		return this.client.callbacks();
	}

	public Scheduler scheduler() {
		return this.client.scheduler();
	}

	/**
	 * Creates a put. The time to live is limited to the range from 1 ms to
	 * {@link #MAX_TTL}.
	 */
	public static Operation put(String key, ByteString value, Quota quota, Duration ttl) {
		long millis = Math.max(1, ((ttl.compareTo(MAX_TTL) > 0) ? MAX_TTL : ttl).toMillis());
		return Operation.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setValue(value).setQuota(quota).setTtlMillis(millis))
			.build();
	}

	/**
	 * Adds the information to a put by which a full quota chooses the entries to evict.
	 * @param owner the party that is charged for the entry
	 * @param idle the time since the owner last used the entry
	 * @param usedTokens the number of tokens that a bucket lacks, or 0 for other entries
	 */
	public static Operation charge(Operation put, String owner, Duration idle, int usedTokens) {
		return Operation.newBuilder()
			.setPut(put.getPut().toBuilder().setOwner(owner).setIdleMillis(idle.toMillis()).setUsedTokens(usedTokens))
			.build();
	}

	public static Operation delete(String key) {
		return Operation.newBuilder().setDelete(Delete.newBuilder().setKey(key)).build();
	}

	/**
	 * Creates a condition on the version of an entry, which is 0 if the entry does not
	 * exist.
	 */
	public static Compare versionIs(String key, long version) {
		return Compare.newBuilder().setKey(key).setVersion(version).build();
	}

	public static Compare valueIs(String key, ByteString value) {
		return Compare.newBuilder().setKey(key).setValue(value).build();
	}

	/**
	 * Returns the SHA-256 hash of a text as a key segment of fixed length.
	 */
	public static String hash(String text) {
		byte[] hash = Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes();
		return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
	}

	/**
	 * Converts any namespace into one valid key segment.
	 */
	public static String segment(String namespace) {
		String encoded = URLEncoder.encode(namespace, StandardCharsets.UTF_8);
		return (encoded.isEmpty() || encoded.length() > MAX_SEGMENT_LENGTH) ? hash(namespace) : encoded;
	}

	/** Has no stack trace, because a flood of requests causes many of them. */
	private static final class OverBudgetException extends Exception {

		private static final long serialVersionUID = 1L;

		OverBudgetException() {
			super("The quota has used up its budget of writes", null, false, false);
		}

	}

}

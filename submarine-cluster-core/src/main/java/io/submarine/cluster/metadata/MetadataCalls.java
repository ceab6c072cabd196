package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.client.feed.ListMemory;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ExpiryTime;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Increment;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.PutResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.RangeQuery;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TransactionOrBuilder;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.metadata.Transaction.KeyCondition;
import io.submarine.cluster.metadata.Transaction.Step;
import io.submarine.cluster.metadata.WriteOptions.Life;
import io.submarine.cluster.task.Task;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The logic shared by the blocking and the asynchronous template: validates arguments,
 * builds and sends requests, and converts replies to results. The methods do not wait for
 * replies. Most return a {@link ReplyReader}, which the caller either waits on or turns
 * into a future.
 */
final class MetadataCalls {

	private static final Logger logger = Loggers.get(ClusterMetadataOperations.class);

	/**
	 * The maximum number of entries that a failed transaction reads in order to report
	 * which condition was not met. This many entries of the maximum size fit into a
	 * single reply.
	 */
	private static final int MAX_REPORTED = 7;

	/** The maximum number of asynchronous calls whose futures have not completed. */
	static final int MAX_ASYNC_CALLS = 10_000;

	final ClusterClient client;

	final ObservedClient observed;

	final ValueCodec codec;

	final Duration timeout;

	final UpdateQueues updates;

	final Semaphore asyncCalls;

	private final ListMemory lists;

	private final LogLimiter counterExpiryWarning;

	/**
	 * Whether the startup timeout applies. It does not apply if the caller has chosen a
	 * timeout explicitly.
	 */
	private final boolean waitsAtStartup;

	MetadataCalls(ClusterClient client, ObservedClient observed, ValueCodec codec, Duration timeout) {
		this(client, observed, codec, timeout, Runtime.getRuntime().maxMemory() / 8);
	}

	MetadataCalls(ClusterClient client, ObservedClient observed, ValueCodec codec, Duration timeout, long listBytes) {
		this.client = client;
		this.observed = observed;
		this.codec = codec;
		this.timeout = OperationTimeout.check(timeout);
		this.waitsAtStartup = true;
		this.updates = new UpdateQueues();
		this.asyncCalls = new Semaphore(MAX_ASYNC_CALLS);
		this.lists = new ListMemory(listBytes);
		this.counterExpiryWarning = new LogLimiter();
	}

	private MetadataCalls(MetadataCalls shared, Duration timeout) {
		this.client = shared.client;
		this.observed = shared.observed;
		this.codec = shared.codec;
		this.timeout = OperationTimeout.check(timeout);
		this.waitsAtStartup = false;
		this.updates = shared.updates;
		this.asyncCalls = shared.asyncCalls;
		this.lists = shared.lists;
		this.counterExpiryWarning = shared.counterExpiryWarning;
	}

	MetadataCalls withTimeout(Duration newTimeout) {
		return new MetadataCalls(this, newTimeout);
	}

	StartupWait startupWait() {
		return this.waitsAtStartup ? this.client.startupWait() : StartupWait.NONE;
	}

	/**
	 * Prepares a blocking call. While the application is starting, this method waits for
	 * the cluster.
	 */
	MetadataCalls blocking() {
		return blocking(false);
	}

	MetadataCalls blocking(boolean localRead) {
		startupWait().await(localRead);
		return this;
	}

	/**
	 * Prepares an asynchronous call. While the application is starting, the call gets a
	 * longer timeout, because the calling thread must not wait for the cluster.
	 */
	MetadataCalls nonBlocking() {
		Duration extended = startupWait().extend(this.timeout);
		return extended.equals(this.timeout) ? this : withTimeout(extended);
	}

	long nanoTime() {
		return this.client.scheduler().clock().nanoTime();
	}

	MetadataCalls until(long deadline) {
		return withTimeout(Duration.ofNanos(Math.max(1_000_000, deadline - nanoTime())));
	}

	/**
	 * Reads an entry directly from the memory of the server embedded in this instance.
	 * Returns {@code null} if the options do not allow a local read, or if there is no
	 * embedded server that can serve the read. The caller must then send a regular
	 * request through the client.
	 */
	<T> @Nullable MetadataList<T> localGet(String key, ParameterizedTypeReference<T> type, ReadOptions options) {
		LocalServer server = this.client.localServer();
		if (server == null || !options.local) {
			return null;
		}
		checkKey("get", key);
		// Read the revision before the entry. If the entry is written in between, the
		// result uses the entry's own, newer revision. If the entry is deleted in
		// between, a watch that starts after the returned revision reports the deletion
		// again, which is harmless.
		long revision = server.localRevision();
		Entry entry = server.localGet(key);
		Duration staleness = Duration.ofMillis(server.stalenessMillis());
		// Check last whether the server still allows local reads. A server that was
		// stopped during the lookup finds no entry, which must not be reported as a
		// missing key.
		if (revision < options.minRevision || server.localReadRefusal() != null) {
			return null;
		}
		options.checkStaleness(() -> what("get", key), staleness);
		return (entry == null) ? new MetadataList<>(List.of(), false, revision, staleness) : new MetadataList<>(
				List.of(this.codec.entry(entry, type)), false, Math.max(revision, entry.getModRevision()), staleness);
	}

	<T> ReplyReader<?, MetadataList<T>> get(String key, ParameterizedTypeReference<T> type, ReadOptions options) {
		checkKey("get", key);
		options.checkNoPage("'" + key + "' is a single key");
		return read("get '" + key + "'", options.query().setGet(Get.newBuilder().setKey(key)), options,
				(reply) -> new MetadataList<>(
						reply.getGet().hasEntry() ? List.of(this.codec.entry(reply.getGet().getEntry(), type))
								: List.of(),
						false, reply.getRevision(), Duration.ofMillis(reply.getStalenessMillis())));
	}

	<T> ReplyReader<?, MetadataList<T>> getAll(Collection<String> keys, ParameterizedTypeReference<T> type,
			ReadOptions options) {
		options.checkNoPage("getAll reads single keys");
		if (keys.size() > RequestLimits.TRANSACTION_PARTS) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"getAll was rejected because %s keys exceed the limit of %s.".formatted(keys.size(),
							RequestLimits.TRANSACTION_PARTS),
					null);
		}
		Query.Builder query = options.query();
		var reads = query.getTransactionBuilder();
		for (String key : new TreeSet<>(keys)) {
			checkKey("getAll", key);
			reads.addSuccessBuilder().getGetBuilder().setKey(key);
		}
		return read("getAll", query, options,
				(reply) -> this.codec.list("getAll", reply,
						reply.getTransaction()
							.getResultsList()
							.stream()
							.map(OperationResult::getGet)
							.filter(GetResult::hasEntry)
							.map(GetResult::getEntry)
							.toList(),
						type, options));
	}

	ReplyReader<?, Long> count(String prefix, ReadOptions options) {
		checkPrefix("count", prefix);
		options.checkNoPage("count returns no entries");
		return read(what("count", prefix), options.query().setCountPrefix(prefix), options, QueryReply::getCount);
	}

	ReplyReader<?, MetadataKeys> listKeys(String prefix, ReadOptions options) {
		checkPrefix("listKeys", prefix);
		String what = what("listKeys", prefix);
		return read(what, rangeQuery(prefix, options, true), options, (reply) -> {
			if (reply.getList().getMore() && !options.isPage()) {
				throw new ReadFailedException(
						"%s failed because the result exceeds the limit of %s keys or 1 MiB. Read the keys in pages with ReadOptions.limit()."
							.formatted(what, RequestLimits.UNPAGED_KEYS),
						null);
			}
			return new MetadataKeys(reply.getList().getEntriesList().stream().map(Entry::getKey).toList(),
					reply.getList().getMore(), reply.getRevision(), Duration.ofMillis(reply.getStalenessMillis()));
		});
	}

	<T> ReplyReader<?, MetadataList<T>> list(String prefix, ParameterizedTypeReference<T> type, ReadOptions options) {
		checkPrefix("list", prefix);
		String what = "list '" + prefix + "'";
		Function<QueryReply, MetadataList<T>> reader = (found) -> this.codec.list(what, found,
				found.getList().getEntriesList(), type, options);
		Query query = listQuery(prefix, options);
		if (options.isPage()) {
			return read(what, options.descending ? rangeQuery(prefix, options, false) : query.toBuilder(), options,
					reader);
		}
		return read(what, this.observed.listAll(query, () -> this.lists.read(this.client, what, query, this.timeout)),
				options, reader);
	}

	private <R> ReplyReader<?, R> read(String what, Query.Builder query, ReadOptions options,
			Function<QueryReply, R> reader) {
		return read(what, this.observed.query(what, query.build(), this.timeout), options, reader);
	}

	private static <R> ReplyReader<?, R> read(String what, CompletableFuture<QueryReply> reply, ReadOptions options,
			Function<QueryReply, R> reader) {
		return ReplyReader.ofRead(what, reply, (found) -> {
			options.checkStaleness(() -> what, Duration.ofMillis(found.getStalenessMillis()));
			return reader.apply(found);
		});
	}

	private static Query.Builder rangeQuery(String prefix, ReadOptions options, boolean keysOnly) {
		ListQuery.Builder list = ListQuery.newBuilder()
			.setPrefix(prefix)
			.setAfter(options.after)
			.setLimit(options.isPage() ? options.limit : Integer.MAX_VALUE);
		return options.query()
			.setRange(RangeQuery.newBuilder().setList(list).setDescending(options.descending).setKeysOnly(keysOnly));
	}

	/**
	 * Reads a single page of the entries under a prefix if the options request one, and
	 * all entries under the prefix otherwise. The reply must be passed to a
	 * {@link ReplyReader}, which stops its observation.
	 */
	CompletableFuture<QueryReply> readPrefix(String what, String prefix, ReadOptions options) {
		Query query = listQuery(prefix, options);
		return options.isPage() ? this.observed.query(what, query, this.timeout)
				: this.observed.listAll(what, query, this.timeout);
	}

	private static Query listQuery(String prefix, ReadOptions options) {
		return options.query()
			.setList(ListQuery.newBuilder().setPrefix(prefix).setLimit(options.limit).setAfter(options.after))
			.build();
	}

	static void checkKey(String operation, String key) {
		checkRead(operation, "key", key, key);
	}

	/**
	 * Validates a prefix. The empty prefix is always valid. For a prefix that ends with a
	 * slash, a dummy character is appended so that the rules for keys can be applied.
	 */
	static void checkPrefix(String operation, String prefix) {
		if (!prefix.isEmpty()) {
			checkRead(operation, "prefix", prefix, prefix.endsWith("/") ? prefix + "k" : prefix);
		}
	}

	private static void checkRead(String operation, String kind, String name, String key) {
		String problem = Keys.problem(key);
		if (problem != null) {
			throw malformed("%s '%s' was rejected".formatted(operation, shortened(name)), kind, name, problem);
		}
	}

	/**
	 * Validates the key of a write. This rejects a key that every server would reject,
	 * and gives the same reason, without a network round trip.
	 */
	static void checkWrite(String what, String key) {
		String problem = Keys.problem(key);
		if (problem == null && Keys.isReserved(key)) {
			problem = "keys under '%s/' are reserved".formatted(Keys.RESERVED);
		}
		if (problem != null) {
			throw malformed(what + " was not applied", "key", key, problem);
		}
	}

	private static NotAppliedException malformed(String what, String kind, String name, String problem) {
		return new NotAppliedException(Reason.INVALID_REQUEST,
				"%s because the %s '%s' is invalid: %s".formatted(what, kind, shortened(name), problem), null);
	}

	static String shortened(String key) {
		return (key.length() <= Keys.MAX_BYTES) ? key : key.substring(0, Keys.MAX_BYTES) + "...";
	}

	static String what(String operation, String key) {
		return operation + " '" + shortened(key) + "'";
	}

	<T> ReplyReader<?, MetadataEntry<T>> put(String key, T value, WriteOptions options, @Nullable Executor async) {
		String what = what("put", key);
		Step step = Step.put(key, value, options.life());
		if (options.condition != null) {
			return commit(what, Transaction.create().when(key, options.condition).then(step), true, async)
				.map((result) -> result.stored(0, value));
		}
		checkWrite(what, key);
		return write(what, Command.newBuilder().setPut(put(what, step)).build(),
				(reply) -> stored(key, value, reply.getPut()));
	}

	ReplyReader<?, Boolean> putIfAbsent(String key, Object value, WriteOptions... options) {
		Transaction transaction = Transaction.when(key).isAbsent().then(Step.put(key, value, Step.lifeOf(options)));
		return commit(what("put", key), transaction, false, null).map(TransactionResult::succeeded);
	}

	ReplyReader<?, Long> increment(String key, long delta, WriteOptions... options) {
		Life life = WriteOptions.unconditional("increment", options).life;
		String what = what("increment", key);
		checkWrite(what, key);
		this.codec.checkCounters(what);
		Increment.Builder increment = Increment.newBuilder().setKey(key).setDelta(delta);
		if (life != null) {
			switch (life.kind()) {
				case LEASE -> increment.setLeaseId(life.number());
				case KEEP, EXPIRE -> increment.setTtlMillis(life.number());
			}
		}
		long ttl = increment.getTtlMillis();
		return write(what, Command.newBuilder().setIncrement(increment).build(), (reply) -> {
			if (ttl != 0 && reply.getIncrement().getPut().getExpiresAtWallMillis() == 0
					&& this.counterExpiryWarning.once()) {
				logger
					.warn("The counter '{}' will not expire after {} ms, because increment sets a time to live only when "
							+ "it creates the entry, and the entry already exists without one. Delete the entry to reset "
							+ "the counter. This warning is not repeated for other counters.", key, ttl);
			}
			return reply.getIncrement().getValue();
		});
	}

	static <T> MetadataEntry<T> stored(String key, T value, PutResult result) {
		return new MetadataEntry<>(key, value, result.getCreateRevision(), result.getModRevision(), result.getVersion(),
				result.getLeaseId(), ExpiryTime.of(result).orElse(null));
	}

	ReplyReader<?, Boolean> delete(String key, WriteOptions options) {
		if (options.life != null) {
			throw new IllegalArgumentException(
					("A delete operation does not accept a time to live, a lease or keepExpiry(), but the "
							+ "options are %s")
						.formatted(options));
		}
		String what = what("delete", key);
		if (options.condition != null) {
			return commit(what, Transaction.create().when(key, options.condition).thenDelete(key), true, null)
				.map((result) -> result.deleted(key));
		}
		checkWrite(what, key);
		return write(what, Command.newBuilder().setDelete(Delete.newBuilder().setKey(key)).build(),
				(reply) -> reply.getDelete().getDeleted());
	}

	ReplyReader<?, Long> enqueue(String key, Object value, WriteOptions options) {
		// A submission with keepExpiry() depends on the expiration time or lease that an
		// earlier queued submission sets. It must therefore not supersede that
		// submission.
		boolean replaceable = options.life == null || options.life.kind() != Life.Kind.KEEP;
		return enqueue(what("put", key), Step.put(key, value, options.life), replaceable);
	}

	ReplyReader<?, Long> enqueueDelete(String key) {
		return enqueue(what("delete", key), Step.delete(key), true);
	}

	private ReplyReader<?, Long> enqueue(String what, Step step, boolean replaceable) {
		return ReplyReader.ofWrite(what, this.observed.enqueue(what, operation(what, step), replaceable),
				(revision) -> revision);
	}

	/**
	 * Commits a transaction. An unmet condition causes a {@code ConditionFailedException}
	 * only if the transaction has no {@code otherwise} steps.
	 * @param async continues the call if the {@link ReplacedValues} have to be read
	 * first, or {@code null} if the calling thread may wait for them
	 */
	ReplyReader<?, AppliedTransaction> commit(String what, Transaction transaction, @Nullable Executor async) {
		checkTransaction(what, transaction.conditions.size(), "conditions", RequestLimits.TRANSACTION_PARTS);
		checkTransaction(what, transaction.thenSteps.size(), "operations", RequestLimits.TRANSACTION_PARTS);
		checkTransaction(what, transaction.otherwiseSteps.size(), "else operations", RequestLimits.TRANSACTION_PARTS);
		transaction.warnIfPublishingBeforeCommit();
		return commit(what, transaction, transaction.otherwiseSteps.isEmpty(), async);
	}

	private static void checkTransaction(String what, long size, String unit, int limit) {
		if (size > limit) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"%s was not applied: the transaction contains %s %s, which exceeds the limit of %s.".formatted(what,
							size, unit, limit),
					null);
		}
	}

	/**
	 * Commits a transaction. If {@code throwIfUnmet} is true, an unmet condition causes a
	 * {@code ConditionFailedException}. To let the exception report what was found, the
	 * failure branch then reads the keys of the first {@link #MAX_REPORTED} conditions.
	 */
	private ReplyReader<?, AppliedTransaction> commit(String what, Transaction transaction, boolean throwIfUnmet,
			@Nullable Executor async) {
		List<KeyCondition> conditions = List.copyOf(transaction.conditions);
		var command = io.submarine.cluster.internal.protocol.Transaction.newBuilder();
		conditions.forEach((condition) -> command.addCompare(compare(what, condition)));
		AtomicLong bytes = new AtomicLong();
		Function<Step, Operation> counted = (step) -> {
			Operation operation = operation(what, step);
			checkTransaction(what, bytes.addAndGet(operation.getSerializedSize()), "bytes or more",
					RequestLimits.TRANSACTION_BYTES);
			return operation;
		};
		transaction.thenSteps.forEach((step) -> command.addSuccess(counted.apply(step)));
		transaction.otherwiseSteps.forEach((step) -> command.addFailure(counted.apply(step)));
		if (throwIfUnmet) {
			conditions.stream()
				.limit(MAX_REPORTED)
				.forEach((condition) -> command
					.addFailure(Operation.newBuilder().setGet(Get.newBuilder().setKey(condition.key()))));
		}
		long deadline = nanoTime() + this.timeout.toNanos();
		ReplacedValues replaced = new ReplacedValues(this, what, transaction);
		CompletableFuture<?> read = CompletableFuture.allOf(replaced.whenRead(),
				this.client.precedence().afterTasks(namedTasks(transaction, command)));
		if (read.isDone() && !read.isCompletedExceptionally()) {
			return send(what, replaced.mergeInto(command), conditions, throwIfUnmet);
		}
		ReplyReader<?, ReplyReader<?, AppliedTransaction>> sent = ReplyReader.ofWrite(what, read,
				(done) -> until(deadline).send(what, replaced.mergeInto(command), conditions, throwIfUnmet));
		if (async == null) {
			return sent.await();
		}
		CompletableFuture<AppliedTransaction> result = new CompletableFuture<>();
		var _ = sent.toFuture(async)
			.thenCompose((reply) -> reply.toFuture(async))
			.whenComplete(Callbacks.completing(result));
		return ReplyReader.ofWrite(what, result, Function.identity());
	}

	private ReplyReader<?, AppliedTransaction> send(String what,
			io.submarine.cluster.internal.protocol.Transaction built, List<KeyCondition> conditions,
			boolean throwIfUnmet) {
		return write(what, Command.newBuilder().setTransaction(built).build(), (reply) -> {
			AppliedTransaction applied = new AppliedTransaction(built, reply, this.codec);
			if (throwIfUnmet && !applied.succeeded()) {
				throw applied.failure(what, conditions);
			}
			return applied;
		});
	}

	private Operation operation(String what, Step step) {
		AddedValue added = step.added();
		if (added != null && !this.codec.canStore(added)) {
			added.checkUnchanged(what);
		}
		Operation.Builder operation = Operation.newBuilder();
		switch (step.kind()) {
			case PUT -> {
				checkWrite(what, step.key());
				operation.setPut(put(what, step));
			}
			case DELETE -> {
				checkWrite(what, step.key());
				operation.setDelete(Delete.newBuilder().setKey(step.key()));
			}
			case GET -> {
				checkRead(what + " that reads", "key", step.key(), step.key());
				operation.setGet(Get.newBuilder().setKey(step.key()));
			}
			case ENQUEUE ->
				operation.setTaskEdit(this.client.taskEncoder().apply(Objects.requireNonNull(step.value())));
			case PUBLISH -> operation
				.setPublish(this.client.eventEncoder().encode(Objects.requireNonNull(step.value()), step.key()));
		}
		return operation.build();
	}

	/** Returns the tasks for which a database transaction may have committed rows. */
	private static List<TaskEdit> namedTasks(Transaction transaction, TransactionOrBuilder command) {
		List<TaskEdit> named = new ArrayList<>(0);
		for (int i = 0; i < transaction.thenSteps.size(); i++) {
			if (command.getSuccess(i).hasTaskEdit() && transaction.thenSteps.get(i).value() instanceof Task task
					&& (task.id() != null || task.group() != null)) {
				named.add(command.getSuccess(i).getTaskEdit());
			}
		}
		return named;
	}

	private Put.Builder put(String what, Step step) {
		AddedValue added = step.added();
		Put.Builder put = Put.newBuilder()
			.setKey(step.key())
			.setValue((added != null && this.codec.canStore(added)) ? ValueCodec.wrap(what, added.json())
					: this.codec.write(what, step.value()));
		Life life = step.life();
		if (life != null) {
			switch (life.kind()) {
				case KEEP -> put.setKeepLease(true).setTtlMillis(life.number());
				case LEASE -> put.setLeaseId(life.number());
				case EXPIRE -> put.setTtlMillis(life.number());
			}
		}
		return put;
	}

	private static Compare.Builder compare(String what, KeyCondition condition) {
		checkRead(what + " with a condition on", "key", condition.key(), condition.key());
		Compare.Builder built = Compare.newBuilder().setKey(condition.key());
		long number = condition.expected().number();
		return switch (condition.expected().subject()) {
			case PRESENT -> built.setRelation(Compare.Relation.NOT_EQUAL).setVersion(0);
			case VERSION -> built.setVersion(number);
			case REVISION -> built.setModRevision(number);
		};
	}

	ReplyReader<?, TransactionResult> retry(RequestId request) {
		return ReplyReader
			.ofWrite("request " + request, this.observed.resubmit(request, this.timeout),
					(reply) -> new AppliedTransaction(
							io.submarine.cluster.internal.protocol.Transaction.getDefaultInstance(), reply,
							this.codec));
	}

	ReplyReader<?, Long> grant(Duration ttl) {
		// Clamp the value instead of letting toMillis() overflow. Such a duration also
		// exceeds the cluster's maximum, so the server rejects it with a message that
		// states the limit.
		long millis = (ttl.toSeconds() < Long.MAX_VALUE / 1_000) ? ttl.toMillis() : Long.MAX_VALUE;
		return write("The request to grant a lease of " + ttl,
				Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(millis)).build(),
				(reply) -> reply.getLease().getId());
	}

	ReplyReader<?, Duration> keepAlive(long leaseId) {
		String what = "The request to renew lease " + leaseId;
		return ReplyReader.ofWrite(what, this.client.keepAlive(List.of(leaseId), this.timeout), (ttls) -> {
			if (ttls.get(0) == 0) {
				throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
						"Cannot renew lease " + leaseId + " because it has expired, was revoked, or never existed",
						null);
			}
			return Duration.ofMillis(ttls.get(0));
		});
	}

	ReplyReader<?, Long> revoke(long leaseId) {
		return write("The request to revoke lease " + leaseId, LeaseCommands.revoke(leaseId), Reply::getRevision);
	}

	private <R> ReplyReader<?, R> write(String what, Command command, Function<Reply, R> reader) {
		return ReplyReader.ofWrite(what, this.observed.write(what, command, this.timeout), reader);
	}

}

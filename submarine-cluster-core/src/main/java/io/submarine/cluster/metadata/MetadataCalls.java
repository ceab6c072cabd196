package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.TimeLimit;
import io.submarine.cluster.internal.feed.PrefixReader;
import io.submarine.cluster.internal.observation.ObservedClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.EventContent;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.PutResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.metadata.Transaction.KeyCondition;
import io.submarine.cluster.metadata.Transaction.Step;
import io.submarine.cluster.metadata.WriteOptions.Life;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Checks and builds requests, and reads the replies, for the blocking and the
 * asynchronous template. Nothing here blocks.
 */
final class MetadataCalls {

	/**
	 * The number of entries that a failed transaction reads to report its condition. That
	 * many entries of the maximum size fit into one reply.
	 */
	private static final int MAX_REPORTED = 7;

	final ClusterClient client;

	final ObservedClient observed;

	final ValueCodec codec;

	final Duration timeout;

	MetadataCalls(ClusterClient client, ObservedClient observed, ValueCodec codec, Duration timeout) {
		this.client = client;
		this.observed = observed;
		this.codec = codec;
		this.timeout = TimeLimit.check(timeout);
	}

	MetadataCalls withTimeout(Duration newTimeout) {
		return new MetadataCalls(this.client, this.observed, this.codec, newTimeout);
	}

	long nanoTime() {
		return this.client.scheduler().clock().nanoTime();
	}

	MetadataCalls until(long deadline) {
		return withTimeout(Duration.ofNanos(Math.max(1_000_000, deadline - nanoTime())));
	}

	/**
	 * Reads one entry from the server in this process. Returns null if the read is not
	 * local or that server cannot answer: then the request must go through the client.
	 */
	<T> @Nullable MetadataList<T> localGet(String key, ParameterizedTypeReference<T> type, ReadOptions options) {
		LocalServer server = this.client.localServer();
		if (server == null || !options.local) {
			return null;
		}
		checkRead("get", "key", key, key);
		// The revision is read first: the entry may be newer, and then has its own
		// revision. A watch that begins after this revision may repeat a deletion, which
		// is harmless.
		long revision = server.localRevision();
		Entry entry = server.localGet(key);
		Duration staleness = Duration.ofMillis(server.stalenessMillis());
		// The refusal is read last: a server that was stopped meanwhile finds no entry.
		if (revision < options.minRevision || server.localReadRefusal() != null) {
			return null;
		}
		options.checkStaleness("get", key, staleness);
		return (entry == null) ? new MetadataList<>(List.of(), false, revision, staleness) : new MetadataList<>(
				List.of(this.codec.entry(entry, type)), false, Math.max(revision, entry.getModRevision()), staleness);
	}

	<T> ReplyReader<?, MetadataList<T>> get(String key, ParameterizedTypeReference<T> type, ReadOptions options) {
		checkRead("get", "key", key, key);
		if (options.isPage()) {
			throw new IllegalArgumentException(
					"limit and after apply to lists, but '%s' is a single key".formatted(key));
		}
		String what = "get '" + key + "'";
		Query query = options.query().setGet(Get.newBuilder().setKey(key)).build();
		return ReplyReader.ofRead(what, this.observed.query(what, query, this.timeout), (reply) -> {
			Duration staleness = Duration.ofMillis(reply.getStalenessMillis());
			options.checkStaleness("get", key, staleness);
			return new MetadataList<>(
					reply.getGet().hasEntry() ? List.of(this.codec.entry(reply.getGet().getEntry(), type)) : List.of(),
					false, reply.getRevision(), staleness);
		});
	}

	/** Reads a single key if the name does not end with a slash. */
	<T> ReplyReader<?, MetadataList<T>> list(String keyOrPrefix, ParameterizedTypeReference<T> type,
			ReadOptions options) {
		if (!isPrefix(keyOrPrefix)) {
			return get(keyOrPrefix, type, options);
		}
		checkPrefix("list", keyOrPrefix);
		String what = "list '" + keyOrPrefix + "'";
		return ReplyReader.ofRead(what, readPrefix(what, keyOrPrefix, options), (found) -> {
			options.checkStaleness("list", keyOrPrefix, Duration.ofMillis(found.getStalenessMillis()));
			return this.codec.list(what, found, type);
		});
	}

	/** Reads the page that the options ask for, or else all entries. */
	CompletableFuture<QueryReply> readPrefix(String what, String prefix, ReadOptions options) {
		Query query = options.query()
			.setList(ListQuery.newBuilder().setPrefix(prefix).setLimit(options.limit).setAfter(options.after))
			.build();
		return options.isPage() ? this.observed.query(what, query, this.timeout)
				: new PrefixReader(this.client.scheduler(), this.observed::query, this.observed::scan).read(what, query,
						this.timeout);
	}

	static boolean isPrefix(String keyOrPrefix) {
		return keyOrPrefix.isEmpty() || keyOrPrefix.endsWith("/");
	}

	/** Accepts everything that a key can begin with. */
	static void checkPrefix(String operation, String prefix) {
		if (!prefix.isEmpty()) {
			checkRead(operation, "prefix", prefix, prefix.endsWith("/") ? prefix + "k" : prefix);
		}
	}

	private static void checkRead(String operation, String kind, String name, String key) {
		String problem = Keys.problem(key);
		if (problem != null) {
			throw malformed("%s '%s' refused".formatted(operation, shortened(name)), kind, name, problem);
		}
	}

	/** Rejects at once what every server would reject, in the same words. */
	static void checkWrite(String what, String key) {
		String problem = Keys.problem(key);
		if (problem == null && Keys.isReserved(key)) {
			problem = "keys under '%s/' are reserved".formatted(Keys.RESERVED);
		}
		if (problem != null) {
			throw malformed(what + " not applied", "key", key, problem);
		}
	}

	private static NotAppliedException malformed(String what, String kind, String name, String problem) {
		return new NotAppliedException(Reason.INVALID_REQUEST,
				"%s: %s '%s': %s".formatted(what, kind, shortened(name), problem), null);
	}

	private static String shortened(String key) {
		return (key.length() <= Keys.MAX_BYTES) ? key : key.substring(0, Keys.MAX_BYTES) + "...";
	}

	static String what(String operation, String key) {
		return operation + " '" + shortened(key) + "'";
	}

	<T> ReplyReader<?, MetadataEntry<T>> put(String key, T value, WriteOptions options) {
		String what = what("put", key);
		Step step = new Step(Step.Kind.PUT, key, value, options.life());
		if (options.condition != null) {
			return commit(what, Transaction.create().when(key, options.condition).then(step), true)
				.map((result) -> result.stored(0, value));
		}
		checkWrite(what, key);
		return write(what, Command.newBuilder().setPut(put(what, step)).build(),
				(reply) -> stored(key, value, reply.getPut()));
	}

	ReplyReader<?, Boolean> putIfAbsent(String key, Object value, WriteOptions... options) {
		Transaction transaction = Transaction.when(key).isAbsent().thenPut(key, value, options);
		return commit(what("put", key), transaction, false).map(TransactionResult::succeeded);
	}

	static <T> MetadataEntry<T> stored(String key, T value, PutResult result) {
		return new MetadataEntry<>(key, value, result.getCreateRevision(), result.getModRevision(), result.getVersion(),
				result.getLeaseId());
	}

	ReplyReader<?, Boolean> delete(String key, WriteOptions options) {
		if (options.life != null) {
			throw new IllegalArgumentException("delete takes no time to live: %s".formatted(options));
		}
		String what = what("delete", key);
		if (options.condition != null) {
			return commit(what, Transaction.create().when(key, options.condition).thenDelete(key), true)
				.map((result) -> result.deleted(key));
		}
		checkWrite(what, key);
		return write(what, Command.newBuilder().setDelete(Delete.newBuilder().setKey(key)).build(),
				(reply) -> reply.getDelete().getDeleted());
	}

	ReplyReader<?, Long> enqueue(String key, Object value, WriteOptions options) {
		// A submission must not replace the one whose expiry or lease it keeps.
		boolean replaceable = options.life == null || options.life.kind() != Life.Kind.KEEP;
		return enqueue(what("put", key), new Step(Step.Kind.PUT, key, value, options.life), replaceable);
	}

	ReplyReader<?, Long> enqueueDelete(String key) {
		return enqueue(what("delete", key), Step.delete(key), true);
	}

	private ReplyReader<?, Long> enqueue(String what, Step step, boolean replaceable) {
		return ReplyReader.ofWrite(what, this.observed.enqueue(what, operation(what, step), replaceable),
				(revision) -> revision);
	}

	/**
	 * A condition that does not hold is a failure if there is nothing to do otherwise.
	 */
	ReplyReader<?, AppliedTransaction> commit(String what, Transaction transaction) {
		return commit(what, transaction, transaction.otherwiseSteps.isEmpty());
	}

	/**
	 * If a condition that does not hold is a failure, the reply has the entries of the
	 * first conditions.
	 */
	private ReplyReader<?, AppliedTransaction> commit(String what, Transaction transaction, boolean failing) {
		List<KeyCondition> conditions = List.copyOf(transaction.conditions);
		var command = io.submarine.cluster.internal.protocol.Transaction.newBuilder();
		conditions.forEach((condition) -> command.addCompare(compare(what, condition)));
		transaction.thenSteps.forEach((step) -> command.addSuccess(operation(what, step)));
		transaction.otherwiseSteps.forEach((step) -> command.addFailure(operation(what, step)));
		if (failing) {
			conditions.stream()
				.limit(MAX_REPORTED)
				.forEach((condition) -> command
					.addFailure(Operation.newBuilder().setGet(Get.newBuilder().setKey(condition.key()))));
		}
		var built = command.build();
		return write(what, Command.newBuilder().setTransaction(built).build(), (reply) -> {
			AppliedTransaction applied = new AppliedTransaction(built, reply, this.codec);
			if (failing && !applied.succeeded()) {
				throw applied.failure(what, conditions);
			}
			return applied;
		});
	}

	private Operation operation(String what, Step step) {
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
			case PUBLISH -> operation.setPublish(EventContent
				.publish(this.client.eventEncoder().encode(Objects.requireNonNull(step.value()), step.key())));
		}
		return operation.build();
	}

	private Put.Builder put(String what, Step step) {
		Put.Builder put = Put.newBuilder().setKey(step.key()).setValue(this.codec.write(what, step.value()));
		Life life = step.life();
		if (life != null) {
			switch (life.kind()) {
				case KEEP -> put.setKeepLease(true);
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
		// A time that exceeds a long in milliseconds also exceeds the limit of the
		// cluster, whose message names that limit.
		long millis = (ttl.toSeconds() < Long.MAX_VALUE / 1_000) ? ttl.toMillis() : Long.MAX_VALUE;
		return write("grant a lease of " + ttl,
				Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(millis)).build(),
				(reply) -> reply.getLease().getId());
	}

	ReplyReader<?, Duration> keepAlive(long leaseId) {
		String what = "keep lease " + leaseId + " alive";
		return ReplyReader.ofWrite(what, this.client.keepAlive(List.of(leaseId), this.timeout), (ttls) -> {
			if (ttls.get(0) == 0) {
				throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
						what + " not applied: lease " + leaseId + " not found", null);
			}
			return Duration.ofMillis(ttls.get(0));
		});
	}

	ReplyReader<?, Long> revoke(long leaseId) {
		return write("revoke lease " + leaseId,
				Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(leaseId)).build(),
				Reply::getRevision);
	}

	private <R> ReplyReader<?, R> write(String what, Command command, Function<Reply, R> reader) {
		return ReplyReader.ofWrite(what, this.observed.write(what, command, this.timeout), reader);
	}

}

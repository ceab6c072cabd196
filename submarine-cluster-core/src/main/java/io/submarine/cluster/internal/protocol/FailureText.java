package io.submarine.cluster.internal.protocol;

/**
 * Makes the sentence for a {@link Failure}. The replicated state holds only codes and
 * numbers, so a release may change these words without a new {@link FormatLevel}.
 */
public final class FailureText {

	private static final String MAX_VALUE = "submarine.cluster.metadata.max-value-size";

	private static final String MAX_STORE = "submarine.cluster.metadata.max-store-size";

	private static final String MAX_OPERATIONS = "submarine.cluster.metadata.max-transaction-operations";

	private static final String MAX_LEASES = "submarine.cluster.metadata.max-leases";

	private static final String MAX_PENDING = "submarine.cluster.client.max-pending";

	private FailureText() {
	}

	/**
	 * Describes a failure.
	 * @param failure the failure, perhaps of a newer server
	 * @return what follows the name of the operation, as in
	 * {@code put 'notes/7' not applied: ...}
	 */
	public static String of(Failure failure) {
		return (failure.getPartNumber() == 0) ? byRule(failure)
				: part(failure) + " " + failure.getPartNumber() + ": " + byRule(failure);
	}

	private static String part(Failure failure) {
		return switch (failure.getPart()) {
			case COMPARE -> "compare";
			case OPERATION -> "operation";
			case ELSE_OPERATION -> "else operation";
			case WHOLE_COMMAND, UNRECOGNIZED -> "part";
		};
	}

	private static String byRule(Failure failure) {
		String subject = failure.getSubject();
		long actual = failure.getActual();
		long bound = failure.getBound();
		return switch (failure.getRule()) {
			// The subject of a key that is too long may be shortened.
			case KEY_SYNTAX -> "key '%s': %s".formatted(subject,
					(actual > Keys.MAX_BYTES) ? Keys.tooLong(actual) : Keys.problem(subject));
			case VERSION_RANGE -> "expected version %s: versions count from 1, 0 is no entry".formatted(actual);
			case ENTRY_TTL_RANGE -> "time to live of %s ms: at most %s, or 0 for none".formatted(actual, bound);
			case LEASE_TTL_RANGE -> "time to live of %s ms: at least 1, at most %s".formatted(actual, bound);
			case PAGE_LIMIT_RANGE -> "limit %s: at least 1, or 0 for none".formatted(actual);
			case SETTING_RANGE -> "%s of %s: at least 1, or 0 for no change".formatted(subject, actual);
			case REQUEST_NUMBER_RANGE ->
				"request number %s: numbers count from 1 and are not acknowledged before they are answered"
					.formatted(subject);
			case SESSION_REQUIRED -> "the command names no session to close";
			case EVENT_ID_AND_TYPE -> "an event has an id and a type";
			case MEMBER_KIND -> "kind of member '%s': there are %s and %s".formatted(subject, MemberKeys.SERVER_KIND,
					MemberKeys.CLIENT_KIND);
			case VALUES_ARE_UNORDERED -> "values are equal or not, they have no order";
			case NO_VERSION_IN_TRANSACTION -> "an operation of a transaction has no expected version, a compare has";
			case VALUE_SIZE -> "value has %s bytes, limit %s (%s)".formatted(actual, bound, MAX_VALUE);
			case VALUE_SIZE_SETTING ->
				"the largest value would have %s bytes, limit %s (%s)".formatted(actual, bound, MAX_VALUE);
			case PAYLOAD_SIZE -> "payload has %s bytes, limit %s (%s)".formatted(actual, bound, MAX_VALUE);
			case ENVELOPE_SIZE -> "event has %s bytes beside its payload, limit %s".formatted(actual, bound);
			case TRANSACTION_SIZE -> "transaction has %s bytes, limit %s".formatted(actual, bound);
			case TRANSACTION_PARTS ->
				"transaction has %s %ss, limit %s (%s)".formatted(actual, part(failure), bound, MAX_OPERATIONS);
			case READ_SIZE -> "the entries read have %s bytes, limit %s".formatted(actual, bound);
			case STORE_SIZE ->
				"the store would take %s bytes of memory, limit %s (%s): delete what is not needed, or raise the limit, and the heap with it, on every server"
					.formatted(actual, bound, MAX_STORE);
			case STORE_RESERVE ->
				"the store is full (%s), and locks and members would take %s bytes, more than their reserve of %s: delete entries, close locks, or raise the limit"
					.formatted(MAX_STORE, actual, bound);
			case LEASE_COUNT -> "there would be %s leases, limit %s (%s)".formatted(actual, bound, MAX_LEASES);
			case LEASE_RESERVE ->
				"the limit of leases is reached (%s), and sessions, locks and members would have %s leases, more than their reserve of %s: revoke leases, or raise the limit"
					.formatted(MAX_LEASES, actual, bound);
			case OWN_SESSION -> "session %s belongs to another process".formatted(subject);
			case OWN_LEASE ->
				"lease %s holds the session or the locks of another process, and ends when that process stops"
					.formatted(subject);
			case OWN_ENTRY -> "'%s' can be changed only under a lease of this process".formatted(subject);
			case NO_RULE, UNRECOGNIZED -> byCode(failure);
		};
	}

	private static String byCode(Failure failure) {
		String subject = failure.getSubject();
		return switch (failure.getCode()) {
			case RESERVED_KEY -> "keys under '%s/' are reserved".formatted(Keys.RESERVED);
			case CONDITION_FAILED -> "expected version %s, found %s".formatted(failure.getBound(),
					failure.hasFound() ? Long.toString(failure.getFound().getVersion()) : "no entry");
			case LEASE_NOT_FOUND ->
				"lease %s not found: it has ended with all its entries, or never existed. Continue with a new lease"
					.formatted(subject);
			case SESSION_NOT_FOUND -> "session %s not found".formatted(subject);
			case RESULT_FORGOTTEN -> "request number %s: all below %s were acknowledged and are forgotten"
				.formatted(subject, failure.getBound());
			case WINDOW_FULL -> "session holds %s unacknowledged results, limit %s (%s)".formatted(failure.getActual(),
					failure.getBound(), MAX_PENDING);
			case TARGET_NOT_FOUND -> "'%s' is no member".formatted(subject);
			case UNSUPPORTED -> "this server does not know the %s, a newer one wrote it".formatted(subject);
			case INTERNAL -> "the command failed in an unforeseen way";
			case UNSPECIFIED, INVALID, TOO_LARGE, STORE_FULL, NOT_OWNER, UNRECOGNIZED ->
				"%s %s".formatted(failure.getCode(), subject).strip();
		};
	}

}

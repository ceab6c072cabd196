package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;

/**
 * The changes that one caller has made to a session.
 *
 * @param before the session as the caller last loaded or saved it
 * @param after the session as the caller sees it now
 */
record SessionChanges(SessionRecord before, SessionRecord after) {

	/**
	 * Spring Session uses different names for the servlet index and the reactive index.
	 */
	static final List<String> PRINCIPAL_INDEXES = List.of(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME,
			ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME);

	/** The attributes from which Spring Session derives the principal name. */
	static final List<String> PRINCIPAL_ATTRIBUTES = Stream
		.concat(PRINCIPAL_INDEXES.stream(), Stream.of("SPRING_SECURITY_CONTEXT"))
		.toList();

	/** The attribute that {@code SessionInformation.expireNow()} adds. */
	static final String REVOKED = "org.springframework.session.security.SpringSessionBackedSessionInformation.EXPIRED";

	static boolean affectPrincipal(Map<String, ByteString> before, Map<String, ByteString> after) {
		return PRINCIPAL_ATTRIBUTES.stream().anyMatch((name) -> isWritten(name, before, after));
	}

	/**
	 * Compares by identity, because a caller that sets an attribute to its previous value
	 * must still overwrite a parallel change. {@link ClusterSession} keeps the same
	 * object for an attribute that the caller has not written.
	 */
	@SuppressWarnings("ReferenceEquality")
	private static boolean isWritten(String name, Map<String, ByteString> before, Map<String, ByteString> after) {
		return before.get(name) != after.get(name);
	}

	private boolean isWritten(String name) {
		return isWritten(name, this.before.attributes(), this.after.attributes());
	}

	/** Returns whether nothing has changed, apart from the time of the last access. */
	boolean isEmpty() {
		return !changesId() && this.before.timeout().equals(this.after.timeout())
				&& this.before.attributes().size() == this.after.attributes().size()
				&& this.after.attributes().keySet().stream().noneMatch(this::isWritten);
	}

	/**
	 * Returns whether the access has to be recorded. The difference is negative if the
	 * previous access was recorded by an instance whose clock is ahead.
	 */
	boolean isRenewalDue() {
		return Duration.between(this.before.accessed(), this.after.accessed())
			.abs()
			.compareTo(this.before.renewalInterval()) >= 0;
	}

	/**
	 * Returns whether the caller has ended the session by setting its last access back.
	 */
	boolean isBackdatedToExpire(Instant now) {
		return this.after.accessed().isBefore(this.before.accessed()) && !this.after.timeout().isNegative()
				&& Duration.between(this.after.accessed(), now).compareTo(this.after.timeout()) >= 0;
	}

	private boolean changesId() {
		return !this.before.id().equals(this.after.id());
	}

	boolean isRevocation() {
		return this.after.attributes().containsKey(REVOKED);
	}

	boolean isLogout() {
		return this.before.principal() != null && this.after.principal() == null;
	}

	/**
	 * Compares with the stored ID, because an earlier save that was discarded may have
	 * contained the change of the ID.
	 */
	boolean isLogin(SessionRecord stored) {
		return !stored.id().equals(this.after.id()) && stored.principal() == null && this.before.principal() == null
				&& this.after.principal() != null;
	}

	/**
	 * Returns whether the caller's user has left the session since the caller loaded it.
	 * Applying the changes could then undo a logout that has kept the session, or pass
	 * data to the next user. A logout is always applied.
	 */
	boolean belongsToEndedLogin(SessionRecord current) {
		return this.before.principal() != null && this.after.principal() != null
				&& !Objects.equals(this.before.principal(), current.principal())
				&& !Objects.equals(this.after.principal(), current.principal());
	}

	/** Applies the changes to a state that may contain the changes of other callers. */
	SessionRecord applyTo(SessionRecord current) {
		Map<String, ByteString> attributes = new HashMap<>(current.attributes());
		attributes.keySet()
			.removeIf(
					(name) -> this.before.attributes().containsKey(name) && !this.after.attributes().containsKey(name));
		this.after.attributes().forEach((name, value) -> {
			// As with Spring Session JDBC, an update does not undo a parallel removal.
			boolean removed = this.before.attributes().containsKey(name) && !current.attributes().containsKey(name);
			// Tokens are an exception, because a request writes only new authorizations.
			if (isWritten(name) && (!removed || name.startsWith(StoredAttributes.TOKENS))) {
				attributes.put(name, value);
			}
		});
		boolean accessedLater = current.accessed().isAfter(this.before.accessed())
				&& current.accessed().isAfter(this.after.accessed());
		Instant accessed = accessedLater ? current.accessed() : this.after.accessed();
		Duration timeout = this.before.timeout().equals(this.after.timeout()) ? current.timeout()
				: this.after.timeout();
		String principal = affectPrincipal(this.before.attributes(), this.after.attributes())
				|| !Objects.equals(this.before.principal(), this.after.principal()) ? this.after.principal()
						: current.principal();
		return new SessionRecord(this.after.id(), current.created(), accessed, timeout, principal, attributes);
	}

}

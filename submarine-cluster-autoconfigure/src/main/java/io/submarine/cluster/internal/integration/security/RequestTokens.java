package io.submarine.cluster.internal.integration.security;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.internal.support.RateLimitedLog;
import org.jspecify.annotations.Nullable;

import org.springframework.security.oauth2.client.ClientAuthorizationRequiredException;
import org.springframework.security.oauth2.client.OAuth2AuthorizationContext;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.session.Session;

/**
 * One request's access to the tokens of one user and registration. This class is
 * thread-safe, and blocks only if its {@link StoredAttributes} do.
 * <p>
 * Many providers accept a refresh token only once. Refreshed tokens are therefore written
 * to the session store immediately, and never to the request's copy of the session, which
 * would overwrite newer tokens at the end of a slow request. Only the tokens of a new
 * authorization are saved with that copy, because they belong to the login.
 */
final class RequestTokens {

	/**
	 * How long before its expiry Spring Security refreshes an access token by default.
	 */
	static final Duration DEFAULT_CLOCK_SKEW = Duration.ofSeconds(60);

	/** Exceeds the time after which the lock of a crashed instance expires by default. */
	private static final Duration LOCK_WAIT = Duration.ofSeconds(30);

	/** Covers the time between our check of the expiry and the provider's check. */
	private static final Duration MARGIN = Duration.ofSeconds(2);

	private final StoredAttributes attributes;

	private final StoredAttributes.Key key;

	private final Consumer<Optional<String>> requestCopy;

	/** The latest tokens that this request knows. */
	private volatile Optional<SessionTokens> known;

	/**
	 * The result of a refresh whose tokens a parallel request had removed or replaced.
	 * Spring Security still asks the repository to save that result.
	 */
	private volatile @Nullable SessionTokens discarded;

	private volatile boolean loaded;

	/** Whether the tokens exist only in the request's copy of the session. */
	private volatile boolean unsaved;

	RequestTokens(StoredAttributes attributes, StoredAttributes.Key key, @Nullable Object attribute,
			Consumer<Optional<String>> requestCopy) {
		this.attributes = attributes;
		this.key = key;
		this.requestCopy = requestCopy;
		this.known = SessionTokens.ownedBy(key.user(), attribute);
	}

	CompletableFuture<Optional<OAuth2AuthorizedClient>> load(ClientRegistration registration) {
		this.loaded = true;
		// A parallel request may have refreshed the tokens since the session was loaded.
		boolean due = this.known.filter((tokens) -> tokens.isRefreshDue(DEFAULT_CLOCK_SKEW)).isPresent();
		return (due ? update(UnaryOperator.identity()) : CompletableFuture.completedFuture(this.known))
			.thenApply((found) -> found.map((tokens) -> new Client(this, registration, tokens, false)));
	}

	CompletableFuture<?> save(OAuth2AuthorizedClient client, RateLimitedLog log) {
		SessionTokens tokens = SessionTokens.of(client, this.key.user());
		Optional<SessionTokens> previous = this.known;
		if (tokens.equals(this.discarded)) {
			return CompletableFuture.completedFuture(previous);
		}
		if (previous.isPresent()
				&& (previous.get().equals(tokens) || (client instanceof Client own && own.request == this))) {
			// These tokens have been stored, and may already have been replaced.
			return CompletableFuture.completedFuture(previous);
		}
		if (!this.loaded || previous.isEmpty()) {
			this.unsaved = true;
		}
		else if (previous.get().isRefreshDue(DEFAULT_CLOCK_SKEW)) {
			log.warn(
					("The OAuth2 tokens of registration '%s' were refreshed without a cluster lock, so parallel requests can use the same refresh token twice. "
							+ "To prevent that, pass the provider of your authorized client manager to the protect method of the TokenRefreshLock or ReactiveTokenRefreshLock bean.")
						.formatted(client.getClientRegistration().getRegistrationId()));
		}
		return store(tokens);
	}

	/** Stores tokens, unless the next user of the session has stored other tokens. */
	private CompletableFuture<?> store(SessionTokens tokens) {
		return update((current) -> (current.isEmpty() || owned(current).isPresent()) ? Optional.of(tokens.encode())
				: current);
	}

	/** Stores refreshed tokens, unless the used tokens have been removed or replaced. */
	private CompletableFuture<?> replace(SessionTokens used, SessionTokens refreshed) {
		return update((current) -> owned(current).equals(Optional.of(used)) ? Optional.of(refreshed.encode()) : current)
			.thenAccept((result) -> this.discarded = result.equals(Optional.of(refreshed)) ? null : refreshed);
	}

	/**
	 * Removes the tokens. Spring Security does so if the tokens that a request has loaded
	 * are rejected, which must not affect newer tokens from a parallel request.
	 */
	CompletableFuture<?> remove() {
		Optional<SessionTokens> rejected = this.known;
		return update((current) -> (owned(current).isPresent() && (!this.loaded || owned(current).equals(rejected)))
				? Optional.empty() : current)
			// A second failure handler must not remove the newer tokens either.
			.thenAccept((remaining) -> this.known = remaining.isPresent() ? rejected : remaining);
	}

	private CompletableFuture<Optional<SessionTokens>> update(UnaryOperator<Optional<Object>> change) {
		CompletableFuture<Optional<Session>> updated = this.unsaved
				? CompletableFuture.completedFuture(Optional.empty()) : this.attributes.update(this.key, change);
		return updated.thenApply((session) -> {
			Optional<SessionTokens> result = owned(
					session.isPresent() ? Optional.ofNullable(session.get().getAttribute(this.key.name()))
							: change.apply(this.known.map(SessionTokens::encode)));
			if (session.isEmpty() && !result.equals(this.known)) {
				this.requestCopy.accept(result.map(SessionTokens::encode));
			}
			this.known = result;
			return result;
		});
	}

	private Optional<SessionTokens> owned(Optional<Object> attribute) {
		return SessionTokens.ownedBy(this.key.user(), attribute.orElse(null));
	}

	/** Waits for a result, and throws the original exception of a failure. */
	static <T> T await(CompletableFuture<T> result) {
		try {
			return result.join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
		}
	}

	/**
	 * An authorized client that knows where its tokens are stored. Spring Security passes
	 * the client to the code that refreshes it, but not the request.
	 */
	static final class Client extends OAuth2AuthorizedClient {

		private static final long serialVersionUID = 1L;

		private final transient RequestTokens request;

		private final transient SessionTokens tokens;

		/**
		 * Whether the caller already holds the lock. A nested provider would otherwise
		 * wait for that lock.
		 */
		private final transient boolean locked;

		private Client(RequestTokens request, ClientRegistration registration, SessionTokens tokens, boolean locked) {
			super(registration, tokens.principalName(), tokens.accessToken(), tokens.refreshToken());
			this.request = request;
			this.tokens = tokens;
			this.locked = locked;
		}

		boolean needsLock(Duration clockSkew) {
			return !this.locked && this.tokens.isRefreshDue(clockSkew.plus(MARGIN));
		}

		CompletableFuture<Runnable> lock() {
			return this.request.attributes.lock(this.request.key, LOCK_WAIT);
		}

		CompletableFuture<Client> reload() {
			return this.request.update(UnaryOperator.identity())
				.thenApply((found) -> with(found.orElseThrow(
						() -> new ClientAuthorizationRequiredException(getClientRegistration().getRegistrationId()))));
		}

		/**
		 * Returns whether this client is the usable result of another request's refresh.
		 */
		boolean supersedes(Client earlier) {
			return !this.tokens.equals(earlier.tokens) && !this.tokens.isRefreshDue(Duration.ZERO);
		}

		/** Returns the context for a provider that is called under the lock. */
		OAuth2AuthorizationContext replaceIn(OAuth2AuthorizationContext context) {
			return OAuth2AuthorizationContext
				.withAuthorizedClient(new Client(this.request, getClientRegistration(), this.tokens, true))
				.principal(context.getPrincipal())
				.attributes((copy) -> copy.putAll(context.getAttributes()))
				.build();
		}

		CompletableFuture<OAuth2AuthorizedClient> store(OAuth2AuthorizedClient refreshed) {
			SessionTokens next = SessionTokens.of(refreshed, this.tokens.owner());
			return this.request.replace(this.tokens, next).thenApply((done) -> with(next));
		}

		private Client with(SessionTokens tokens) {
			return new Client(this.request, getClientRegistration(), tokens, false);
		}

		private Object writeReplace() {
			return new OAuth2AuthorizedClient(getClientRegistration(), getPrincipalName(), getAccessToken(),
					getRefreshToken());
		}

	}

}

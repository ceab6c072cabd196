package io.submarine.sample.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.sample.web.Consistency;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Decides which tokens are valid. If {@code sample.token} is set, only that token is
 * valid. Otherwise, each server generates a token and stores its hash in the cluster, so
 * that the other instances accept the token as well. The hash outlives the server,
 * because the server's browsers need the token to fail over. This class is thread-safe.
 */
class Tokens {

	private static final Logger log = LoggerFactory.getLogger(Tokens.class);

	private static final String PREFIX = "logins/";

	private static final Duration VALIDITY = Duration.ofDays(7);

	private static final Duration RENEWAL = Duration.ofHours(1);

	private final ClusterMetadataOperations metadata;

	private final boolean configured;

	/**
	 * Whether this instance hands out a generated token. Interpreters serve no pages, so
	 * they only accept the tokens of the servers.
	 */
	private final boolean issuing;

	private final String own;

	private volatile Instant renewAt = Instant.MIN;

	Tokens(ClusterMetadataOperations metadata, @Nullable String configured, boolean interpreter) {
		this.metadata = metadata;
		this.configured = configured != null;
		this.issuing = configured == null && !interpreter;
		this.own = (configured != null) ? configured : generate();
	}

	private static String generate() {
		byte[] bytes = new byte[24];
		new SecureRandom().nextBytes(bytes);
		return HexFormat.of().formatHex(bytes);
	}

	/**
	 * Returns whether the token is valid. The hashes are read locally, so that users can
	 * also log in without a quorum.
	 */
	boolean accepts(String token) {
		byte[] hash = hash(token);
		return MessageDigest.isEqual(hash, hash(this.own)) || (!this.configured
				&& this.metadata.get(key(hash), byte[].class, Consistency.LOCAL.options()).isPresent());
	}

	@EventListener
	void showLink(ApplicationReadyEvent event) {
		if (this.issuing) {
			Environment environment = event.getApplicationContext().getEnvironment();
			String address = environment.getProperty("server.address", "");
			String host = address.matches("[0.:]*") ? "127.0.0.1"
					: (address.contains(":") ? "[" + address + "]" : address);
			log.info("To log in, open http://{}:{}/?token={}", host, environment.getProperty("local.server.port"),
					this.own);
		}
	}

	@Scheduled(fixedDelay = 1000)
	void share() {
		Instant now = Instant.now();
		if (this.issuing && now.isAfter(this.renewAt)) {
			try {
				this.metadata.put(key(hash(this.own)), true, WriteOptions.expireAfter(VALIDITY));
				this.renewAt = now.plus(RENEWAL);
			}
			catch (ClusterException ex) {
				log.debug("Failed to store the hash of this server's token. The write will be retried.", ex);
			}
		}
	}

	private static String key(byte[] hash) {
		return PREFIX + HexFormat.of().formatHex(hash);
	}

	private static byte[] hash(String token) {
		try {
			return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

}

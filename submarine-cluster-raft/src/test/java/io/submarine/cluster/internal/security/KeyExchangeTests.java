package io.submarine.cluster.internal.security;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests how the key of a connection is derived, and that an attacker cannot use the
 * exchange to guess the secret offline.
 */
class KeyExchangeTests {

	private static final String SECRET = "the secret of the cluster";

	/** Uses the test vectors from RFC 9380, appendix J.4.2. */
	@Test
	void mapToCurveMatchesTheRfc9380TestVectors() {
		assertThat(KeyExchange.mapToCurve(hex("608d892b641f0328523802a6603427c26e55e6f27e71a91a478148d45b5093cd")))
			.isEqualTo(hex("51125222da5e763d97f3c10fcc92ea6860b9ccbbd2eb1285728f566721c1e65b"));
		assertThat(KeyExchange.mapToCurve(hex("46f5b22494bfeaa7f232cc8d054be68561af50230234d7d1d63d1d9abeca8da5")))
			.isEqualTo(hex("7d56d1e08cb0ccb92baf069c18c49bb5a0dcd927eff8dcf75ca921ef7f3e6eeb"));
	}

	@Test
	void peersWithTheSameSecretAgreeOnAFreshKeyInEachExchange() throws GeneralSecurityException {
		KeyExchange client = exchange(SECRET);
		KeyExchange server = exchange(SECRET);
		assertThat(client.key(server.share())).isEqualTo(server.key(client.share()))
			.isNotEqualTo(exchange(SECRET).key(server.share()));
	}

	@Test
	void attackerCannotVerifyAGuessedSecretOfflineAfterTheExchange() throws Exception {
		KeyExchange member = exchange(SECRET);
		KeyExchange stranger = exchange("a wrong guess");
		byte[] key = member.key(stranger.share());
		var guess = KeyExchange.class.getDeclaredField("secret");
		guess.setAccessible(true);
		guess.set(stranger, guess.get(member));
		assertThat(stranger.key(member.share())).isNotEqualTo(key);
	}

	@Test
	void keyShareThatWouldMakeTheKeyPredictableIsRejected() throws GeneralSecurityException {
		KeyExchange member = exchange(SECRET);
		byte[] one = new byte[KeyExchange.SHARE_BYTES];
		one[0] = 1;
		for (byte[] share : new byte[][] { new byte[KeyExchange.SHARE_BYTES], one }) {
			assertThatExceptionOfType(InvalidKeyException.class).isThrownBy(() -> member.key(share));
		}
	}

	@Test
	void curveGeneratorIsCachedForEachSecretAcrossSecretRotation() throws GeneralSecurityException {
		List<String> configured = new ArrayList<>(List.of(SECRET));
		PreparedSecrets secrets = new PreparedSecrets(() -> configured);
		KeyExchange.Secret first = secrets.get().get(0);
		configured.add(0, "the next secret");
		List<KeyExchange.Secret> both = secrets.get();
		assertThat(both.get(1)).isSameAs(first);
		configured.remove(SECRET);
		assertThat(secrets.get()).singleElement().isSameAs(both.get(0));
	}

	private static KeyExchange exchange(String secret) throws GeneralSecurityException {
		return new KeyExchange(new KeyExchange.Secret(secret));
	}

	private static BigInteger hex(String digits) {
		return new BigInteger(digits, 16);
	}

}

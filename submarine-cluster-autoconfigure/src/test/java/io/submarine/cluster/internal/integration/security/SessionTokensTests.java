package io.submarine.cluster.internal.integration.security;

import java.time.Instant;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;

import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.OAuth2AccessToken.TokenType;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;

import static org.assertj.core.api.Assertions.assertThat;

class SessionTokensTests {

	@Test
	void encodedTokensPreserveAllFieldsAndAreDecodedOnlyForTheirOwner() {
		Instant issued = Instant.ofEpochSecond(1, 2);
		SessionTokens complete = new SessionTokens("a b+%", "name",
				new OAuth2AccessToken(TokenType.DPOP, "a/b= c", issued, issued.plusSeconds(1),
						Set.of("read all", "write")),
				new OAuth2RefreshToken("refresh", issued.plusSeconds(2), Instant.MAX));
		SessionTokens minimal = new SessionTokens("", "name",
				new OAuth2AccessToken(TokenType.BEARER, "access", null, null), null);
		for (SessionTokens tokens : List.of(complete, minimal)) {
			String attribute = tokens.encode();
			SessionTokens read = SessionTokens.ownedBy(tokens.owner(), attribute).orElseThrow();
			assertThat(read).isEqualTo(tokens);
			assertThat(read.accessToken().getTokenType()).isEqualTo(tokens.accessToken().getTokenType());
			assertThat(read.accessToken().getScopes()).isEqualTo(tokens.accessToken().getScopes());
			assertThat(SessionTokens.ownedBy("other", attribute)).isEmpty();
		}
	}

}

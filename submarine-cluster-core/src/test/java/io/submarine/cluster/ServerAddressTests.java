package io.submarine.cluster;

import java.util.Locale;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ServerAddressTests {

	@ParameterizedTest
	@CsvSource({ "[::1]:7000, [0:0:0:0:0:0:0:1]:7000", "[::1]:7000, [0000::0001]:7000",
			"[fd00::a:0:0:1], FD00:0:0:0:A::1", "[2001:db8::1:0:0:1], 2001:db8:0:0:1:0:0:1",
			"[1:0:0:2::3], 1:0:0:2:0:0:0:3", "[::], 0:0:0:0:0:0:0:0", "[fd00::], fd00:0::",
			"127.0.0.1, ::ffff:127.0.0.1", "[fe80::1%eth0], FE80:0::1%eth0",
			"server-1.example.com, Server-1.EXAMPLE.com" })
	void equivalentAddressesAreNormalizedToOneCanonicalForm(String form, String text) {
		ServerAddress address = ServerAddress.parse(text);
		assertThat(address).isEqualTo(ServerAddress.parse(form))
			.hasToString(form.contains(":7") ? form : form + ":6060");
		assertThat(ServerAddress.parse(address.toString())).isEqualTo(address);
	}

	@Test
	void canonicalFormDoesNotDependOnTheDefaultLocale() {
		Locale before = Locale.getDefault();
		try {
			Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
			assertThat(ServerAddress.parse("::1")).hasToString("[::1]:6060");
			Locale.setDefault(Locale.forLanguageTag("tr"));
			assertThat(ServerAddress.parse("WIKI")).hasToString("wiki:6060");
		}
		finally {
			Locale.setDefault(before);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "1::2::3", "[server::1]", "[::12345]", "1:2:3" })
	void malformedIpv6AddressIsRejected(String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> ServerAddress.parse(text)).withMessageContaining(text);
	}

}

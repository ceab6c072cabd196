package io.submarine.cluster.internal.transport.guard;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class HeaderTextTests {

	private final HeaderText text = new HeaderText();

	@Test
	void addressIsSentUnchanged() {
		assertThat(this.text.toAsciiString("[::1]:6060")).isEqualTo("[::1]:6060");
	}

	@ParameterizedTest
	@ValueSource(strings = { "%", "a%4", "%zz", "%%" })
	void malformedEscapeIsTakenLiterally(String header) {
		assertThat(this.text.parseAsciiString(header)).isEqualTo(header);
	}

}

package io.submarine.sample.interpreter;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

class ParagraphOutputTests {

	private static final int SIZE = 1000;

	private static final int MARK = 60;

	private final Output output = new Output(SIZE);

	@Test
	void shortOutputIsNotTruncated() {
		this.output.append("one\n");
		this.output.append("two\n");
		assertThat(this.output.text()).isEqualTo("one\ntwo\n");
		assertThat(this.output.appended()).isEqualTo(8);
	}

	@Test
	void longOutputIsTruncatedInTheMiddle() {
		for (int i = 0; i < 10_000; i++) {
			this.output.append(i + "\n");
		}
		assertThat(this.output.text()).startsWith("0\n1\n2\n")
			.endsWith("9998\n9999\n")
			.containsPattern("characters omitted")
			.hasSizeLessThan(SIZE + MARK);
	}

	@Test
	void sizeLimitAppliesToTheJsonEncodedOutput() {
		for (String text : new String[] { "\u0001", "\"", "\n", "ö", "€", "\uD83D\uDE00", "a" }) {
			Output filled = new Output(SIZE);
			filled.append(text.repeat(5000));
			byte[] json = JsonMapper.shared().writeValueAsString(filled.text()).getBytes(StandardCharsets.UTF_8);
			assertThat(json.length).as(text).isBetween(SIZE / 2, SIZE + MARK);
		}
	}

}

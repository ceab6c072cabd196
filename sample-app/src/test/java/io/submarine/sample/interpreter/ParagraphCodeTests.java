package io.submarine.sample.interpreter;

import io.submarine.sample.web.BadRequestException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ParagraphCodeTests {

	@Test
	void textWithoutALanguageIsJava() {
		assertThat(ParagraphCode.of("1 % 2")).isEqualTo(new ParagraphCode(null, Language.JAVA, "1 % 2"));
	}

	@Test
	void percentDirectiveSelectsLanguageAndInterpreterGroupAndPreservesLineNumbers() {
		assertThat(ParagraphCode.of("%python\nprint(1)"))
			.isEqualTo(new ParagraphCode(null, Language.PYTHON, "\nprint(1)"));
		assertThat(ParagraphCode.of("\n %jshell  1 + 1")).isEqualTo(new ParagraphCode(null, Language.JAVA, "\n1 + 1"));
		assertThat(ParagraphCode.of("%gpu-1.Python\r\nx"))
			.isEqualTo(new ParagraphCode("gpu-1", Language.PYTHON, "\r\nx"));
		assertThat(ParagraphCode.of("%java")).isEqualTo(new ParagraphCode(null, Language.JAVA, ""));
	}

	@Test
	void unknownLanguageIsRejectedWithAListOfSupportedLanguages() {
		assertThatExceptionOfType(BadRequestException.class).isThrownBy(() -> ParagraphCode.of("%pyhton\n1"))
			.withMessageContaining("'pyhton'")
			.withMessageContaining("%python");
	}

}

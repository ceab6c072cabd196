package io.submarine.sample.interpreter;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.sample.web.BadRequestException;
import org.jspecify.annotations.Nullable;

/**
 * The parsed text of a paragraph. The text can start with a directive of the form
 * {@code %language} or {@code %group.language}. Without a directive, the text is Java
 * code for the default group.
 *
 * @param groupId the interpreter group that should run the code, or {@code null} for the
 * default group
 * @param language the language of the code
 * @param code the paragraph text without the directive
 */
record ParagraphCode(@Nullable String groupId, Language language, String code) {

	private static final Pattern FIRST = Pattern.compile("\\s*%(?:([A-Za-z0-9_-]{1,64})\\.)?([A-Za-z0-9_-]+)[ \\t]*");

	private static final Map<String, Language> NAMES = Map.of("java", Language.JAVA, "jshell", Language.JAVA, "python",
			Language.PYTHON);

	static ParagraphCode of(String text) {
		Matcher first = FIRST.matcher(text);
		if (!first.lookingAt()) {
			return new ParagraphCode(null, Language.JAVA, text);
		}
		Language language = NAMES.get(first.group(2).toLowerCase(Locale.ROOT));
		if (language == null) {
			throw new BadRequestException(
					("The language '%s' is not supported. Start the paragraph with %%java or %%python, or "
							+ "include an interpreter group, as in %%interpreter-2.python.")
						.formatted(first.group(2)),
					null);
		}
		// Keep the line breaks before the directive, so that line numbers in error
		// messages match the paragraph.
		String before = text.substring(0, first.end()).replaceAll("[^\\n]", "");
		return new ParagraphCode(first.group(1), language, before + text.substring(first.end()));
	}

}

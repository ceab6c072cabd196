package io.submarine.sample.interpreter;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.sample.web.BadRequestException;
import org.jspecify.annotations.Nullable;

/**
 * The code of a paragraph. Its text may begin with {@code %language} or
 * {@code %group.language}.
 *
 * @param groupId the interpreter group that runs it; {@code null} for the default group
 * @param language the language of the code
 * @param code the text after that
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
			throw new BadRequestException(("There is no interpreter '%s': begin with %%java, %%python, or the group as "
					+ "well, as in %%interpreter-2.python")
				.formatted(first.group(2)), null);
		}
		// Lines keep their numbers.
		String before = text.substring(0, first.end()).replaceAll("[^\\n]", "");
		return new ParagraphCode(first.group(1), language, before + text.substring(first.end()));
	}

}

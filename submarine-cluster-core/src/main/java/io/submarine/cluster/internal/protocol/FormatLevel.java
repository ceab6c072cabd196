package io.submarine.cluster.internal.protocol;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * The versions of the state machine. All servers must compute the same state from the
 * log, so each new command, field, rule or stored message needs a new level. The leader
 * raises the level of the cluster when all voters know a newer one. Until then, new
 * releases behave like the old one.
 * <p>
 * Fields name their release, and not their level. So each release after the first adds at
 * most one level.
 */
public enum FormatLevel {

	FIRST(1, "0.1");

	/** The newest level that this code can apply. */
	public static final int NEWEST = values()[values().length - 1].number;

	private final int number;

	private final String release;

	FormatLevel(int number, String release) {
		this.number = number;
		this.release = release;
	}

	/** Whether a cluster at a level follows the rules of this one. */
	public boolean appliesAt(int level) {
		return level >= this.number;
	}

	/**
	 * Finds a part of a command that some servers may not know. They would ignore it,
	 * while newer ones apply it. Uses reflection, so it is only for commands of newer
	 * clients.
	 * @param level the level of the cluster
	 * @return why the command is refused; {@code null} if all servers know all of it
	 */
	public static @Nullable String refusal(Message command, int level) {
		if (!command.getUnknownFields().asMap().isEmpty()) {
			return unknown(command.getDescriptorForType().getName());
		}
		for (Map.Entry<FieldDescriptor, Object> set : command.getAllFields().entrySet()) {
			FieldDescriptor field = set.getKey();
			for (Object value : field.isRepeated() ? (List<?>) set.getValue() : List.of(set.getValue())) {
				String refusal = refusal(field, value, level);
				if (refusal != null) {
					return refusal;
				}
			}
		}
		return null;
	}

	private static @Nullable String refusal(FieldDescriptor field, Object value, int level) {
		String refusal = tooNew(field.getName(), field.getOptions().getExtension(Since.since), level);
		if (refusal == null && value instanceof EnumValueDescriptor constant) {
			return (constant.getIndex() < 0) ? unknown(field.getName())
					: tooNew(constant.getName(), constant.getOptions().getExtension(Since.valueSince), level);
		}
		return (refusal == null && value instanceof Message part) ? refusal(part, level) : refusal;
	}

	private static @Nullable String tooNew(String part, String since, int level) {
		return includes(level, since) ? null
				: "'%s' cannot be used until all servers run release %s".formatted(part, since);
	}

	/** Whether a level has the commands and fields that a release introduced. */
	static boolean includes(int level, String release) {
		return Stream.of(values()).anyMatch((each) -> each.appliesAt(level) && each.release.equals(release));
	}

	private static String unknown(String part) {
		return "'%s' uses a feature that the leader does not know: upgrade all servers to the release of this process"
			.formatted(part);
	}

}

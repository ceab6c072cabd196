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
 * Raft log, so every new command, field, rule or stored message requires a new format
 * level. The leader raises the cluster's level once all voters support a newer one. Until
 * then, servers that run a newer release behave like the older release.
 * <p>
 * Protobuf fields are annotated with the version of the schema that introduced them. Each
 * version has one level.
 */
public enum FormatLevel {

	FIRST(1, "0.1"),

	/** Adds tasks, and runs jobs as tasks. */
	SECOND(2, "0.2"),

	/** Requires all instances of earlier releases to stop. */
	THIRD(3, "0.3");

	/**
	 * The newest format level that this release can apply.
	 */
	public static final int NEWEST = values()[values().length - 1].number;

	/**
	 * The lowest format level at which this release serves requests. It does not work
	 * together with releases below that level, so it raises the level of their data as
	 * soon as it opens the data.
	 */
	public static final int REQUIRED = THIRD.number;

	private final int number;

	private final String schema;

	FormatLevel(int number, String schema) {
		this.number = number;
		this.schema = schema;
	}

	/**
	 * Returns whether the rules of this level are in effect in a cluster that runs at the
	 * given level.
	 */
	public boolean appliesAt(int level) {
		return level >= this.number;
	}

	/**
	 * Checks whether a command contains a field or enum value that some servers may not
	 * support. Older servers would ignore such a part while newer servers apply it, and
	 * their states would diverge. The check uses protobuf reflection, so call it only for
	 * commands from clients whose format level is newer than the cluster's.
	 * @param level the current format level of the cluster
	 * @return the reason for rejecting the command, or {@code null} if all servers
	 * support the whole command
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
				: "the feature '%s' cannot be used until all servers have been upgraded to this release"
					.formatted(part);
	}

	/**
	 * Returns whether the given format level includes the commands and fields that the
	 * given version of the schema introduced.
	 */
	static boolean includes(int level, String schema) {
		return Stream.of(values()).anyMatch((each) -> each.appliesAt(level) && each.schema.equals(schema));
	}

	private static String unknown(String part) {
		return ("'%s' uses a feature that the Raft leader does not support; upgrade all servers to the "
				+ "release that this instance runs")
			.formatted(part);
	}

}

package io.submarine.sample.metadata;

import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.sample.web.ConflictException;

/**
 * Thrown when the current version of an entry does not satisfy the request's
 * {@code If-Match} or {@code If-None-Match} header.
 */
final class VersionConflictException extends ConflictException {

	private static final long serialVersionUID = 1L;

	private final long expected;

	private final long found;

	VersionConflictException(long expected, ConditionFailedException failure) {
		super("Key '%s' was not changed because the request expected %s but found %s".formatted(failure.key(),
				describe(expected), describe(failure.foundVersion())));
		this.expected = expected;
		this.found = failure.foundVersion();
	}

	private static String describe(long version) {
		return (version == 0) ? "no entry" : "version " + version;
	}

	long found() {
		return this.found;
	}

	@Override
	public Map<String, Object> details() {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("expectedVersion", this.expected);
		details.put("foundVersion", this.found);
		return details;
	}

}

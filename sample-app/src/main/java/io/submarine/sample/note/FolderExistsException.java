package io.submarine.sample.note;

import java.util.Map;

import io.submarine.sample.web.ConflictException;

/**
 * Thrown when renaming a folder would merge it into another folder, and the caller has
 * not agreed to that.
 */
final class FolderExistsException extends ConflictException {

	private static final long serialVersionUID = 1L;

	FolderExistsException(String folder) {
		super("The folder '%s' already exists. Choose another name.".formatted(folder));
	}

	@Override
	public Map<String, Object> details() {
		return Map.of("exists", true);
	}

}

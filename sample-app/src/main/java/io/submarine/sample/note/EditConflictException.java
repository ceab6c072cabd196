package io.submarine.sample.note;

import java.util.Map;

import io.submarine.sample.web.ConflictException;

/**
 * Thrown when a change to a paragraph or to the name of a note is rejected because
 * someone else has edited that text since the caller read it.
 */
public final class EditConflictException extends ConflictException {

	private static final long serialVersionUID = 1L;

	private final String yours;

	private final String theirs;

	private final long revision;

	/**
	 * Creates an exception that carries both texts, so that the user can choose between
	 * them.
	 * @param what a description of the text, such as "the name"
	 * @param yours the text that was rejected
	 * @param theirs the text that is currently stored
	 * @param revision the revision of the stored text. An edit that passes this revision
	 * can overwrite the stored text
	 */
	EditConflictException(String what, String yours, String theirs, long revision) {
		super("Your change was not saved because someone else edited %s at revision %s".formatted(what, revision));
		this.yours = yours;
		this.theirs = theirs;
		this.revision = revision;
	}

	/**
	 * Returns both texts and the revision that an edit must pass to overwrite the stored
	 * text.
	 * @return the fields {@code yours}, {@code theirs} and {@code revision}
	 */
	@Override
	public Map<String, Object> details() {
		return Map.of("yours", this.yours, "theirs", this.theirs, "revision", this.revision);
	}

}

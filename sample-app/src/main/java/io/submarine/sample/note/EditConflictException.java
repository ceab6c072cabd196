package io.submarine.sample.note;

import java.util.Map;

import io.submarine.sample.web.ConflictException;

/**
 * A text was not replaced, because another edit has changed it in the meantime.
 */
public final class EditConflictException extends ConflictException {

	private static final long serialVersionUID = 1L;

	private final String yours;

	private final String theirs;

	private final long revision;

	/**
	 * Reports both texts, so that the user can choose.
	 * @param paragraphId the paragraph
	 * @param yours the rejected text
	 * @param theirs the present text
	 * @param revision the revision of the present text: an edit with this revision
	 * replaces it
	 */
	EditConflictException(String paragraphId, String yours, String theirs, long revision) {
		super("Paragraph '%s' was changed by someone else at revision %s: your text was not saved"
			.formatted(paragraphId, revision));
		this.yours = yours;
		this.theirs = theirs;
		this.revision = revision;
	}

	/**
	 * Both texts, and the revision that is needed to replace the present one.
	 * @return {@code yours}, {@code theirs} and {@code revision}
	 */
	@Override
	public Map<String, Object> details() {
		return Map.of("yours", this.yours, "theirs", this.theirs, "revision", this.revision);
	}

}

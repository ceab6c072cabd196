package io.submarine.sample.note;

/**
 * Thrown when an operation on many notes fails after it has changed some of them.
 * Repeating the operation changes the remaining notes.
 */
public final class PartlyAppliedException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final RuntimeException reason;

	PartlyAppliedException(String message, RuntimeException reason) {
		super(message, reason);
		this.reason = reason;
	}

	/**
	 * Returns the failure that has interrupted the operation.
	 * @return the cause
	 */
	public RuntimeException reason() {
		return this.reason;
	}

}

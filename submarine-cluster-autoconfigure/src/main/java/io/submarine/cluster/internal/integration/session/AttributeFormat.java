package io.submarine.cluster.internal.integration.session;

import java.io.IOException;

import org.jspecify.annotations.Nullable;

/** The format in which session attributes are stored. Implementations are thread-safe. */
interface AttributeFormat {

	/**
	 * Serializes a value.
	 * @param verify whether to fail if this format would refuse to read the result
	 */
	byte[] write(Object value, boolean verify) throws IOException, ClassNotFoundException;

	/** Deserializes bytes, which any instance of the cluster may have forged. */
	@Nullable Object read(byte[] bytes) throws IOException, ClassNotFoundException;

}

package io.submarine.cluster.benchmark.plain;

/**
 * What the client asks a server.
 *
 * @param kind the operation
 * @param key the key
 * @param value the value of a PUT
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Request(Kind kind, String key, byte[] value) {

	enum Kind {

		PUT, READ, LOCAL_READ

	}

}

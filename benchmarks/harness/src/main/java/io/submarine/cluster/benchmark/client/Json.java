package io.submarine.cluster.benchmark.client;

import tools.jackson.databind.json.JsonMapper;

/** Plain Jackson, with which all peers convert the values. */
public final class Json {

	private static final JsonMapper MAPPER = JsonMapper.builder().build();

	private Json() {
	}

	public static byte[] write(Object value) {
		return MAPPER.writeValueAsBytes(value);
	}

	public static <T> T read(byte[] json, Class<T> type) {
		return MAPPER.readValue(json, type);
	}

}

package io.submarine.cluster.benchmark.application;

import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import tools.jackson.databind.json.JsonMapper;

/**
 * A process that only converts values. The argument {@code serializer} selects this
 * library's serializer, and {@code jackson} selects plain Jackson.
 */
public final class Serialization {

	private Serialization() {
	}

	public static void main(String[] arguments) {
		Function<Object, byte[]> writer = arguments[0].equals("jackson") ? Json::write
				: new JsonMetadataSerializer()::serialize;
		ClientProgram.run(Map.of("serialize", (trial) -> serialize(trial, writer), "backup", Serialization::backup),
				Map.of());
	}

	private static Operation serialize(Trial trial, Function<Object, byte[]> writer) {
		AtomicReference<byte[]> last = new AtomicReference<>();
		trial.atEnd(() -> trial.checkValue(Json.read(last.get(), trial.value().getClass())));
		return Workload.blocking(() -> last.lazySet(writer.apply(trial.value())));
	}

	/** The baseline for a backup writes the same entries into a reused buffer. */
	private static Operation backup(Trial trial) {
		Map<String, Object> entries = new TreeMap<>();
		IntStream.range(0, trial.size()).forEach((i) -> entries.put("unrelated-" + i, trial.value()));
		JsonMapper mapper = JsonMapper.builder().build();
		ByteArrayOutputStream output = new ByteArrayOutputStream();
		trial.atEnd(
				() -> Trial.check(mapper.readTree(output.toByteArray()).size() == trial.size(), "Entries are missing"));
		return Workload.blocking(() -> {
			output.reset();
			mapper.writeValue(output, entries);
		});
	}

}

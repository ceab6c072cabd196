package io.submarine.cluster.benchmark.plain;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Store;

/** A client process of plain JRaft. The argument lists the addresses of the servers. */
public final class PlainClient implements Store {

	private final LeaderClient client;

	private PlainClient(String servers) {
		this.client = new LeaderClient(Stream.of(servers.split(",", -1)).map(LeaderClient::endpoint).toList());
	}

	public static void main(String[] arguments) {
		PlainSerializer.register();
		ClientProgram.run(new PlainClient(arguments[0]));
	}

	@Override
	public CompletableFuture<?> put(String key, Object value) {
		return this.client.ask(new Request(Request.Kind.PUT, key, Json.write(value)));
	}

	@Override
	public <T> CompletableFuture<T> get(String key, Class<T> type) {
		return read(Request.Kind.READ, key, type);
	}

	@Override
	public <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
		return read(Request.Kind.LOCAL_READ, key, type);
	}

	private <T> CompletableFuture<T> read(Request.Kind kind, String key, Class<T> type) {
		return this.client.ask(new Request(kind, key, new byte[0]))
			.thenApply((reply) -> Json.read(reply.value(), type));
	}

}

package io.submarine.cluster.internal.registration;

import java.net.URI;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterMember.Kind;
import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.MemberKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The record that a member registers under its key, as JSON. Readers ignore fields that
 * are malformed: a member is alive whatever its record contains.
 *
 * @param key the key, under one of {@link MemberKeys#PREFIXES}; the same each time
 * @param json all fields
 * @param lockKey the key of the lock that the process was started under, if any
 */
public record MemberRecord(String key, ByteString json, @Nullable String lockKey) {

	/** The field with the server that an interpreter was started for. */
	public static final String STARTED_FOR = "INTP_SERVER";

	/** The field with the time of the last heartbeat, at first of the registration. */
	public static final String HEARTBEAT = "HEARTBEAT";

	private static final Logger logger = LoggerFactory.getLogger(MemberRecord.class);

	private static final String HOST = "INTP_TSERVER_HOST";

	private static final String PORT = "INTP_TSERVER_PORT";

	private static final String WEB_URI = "WEB_URI";

	private static final String SERVER_START = "SERVER_START_TIME";

	private static final String INTERPRETER_START = "INTP_START_TIME";

	private static final String ATTRIBUTES = "ATTRIBUTES";

	/**
	 * Checks the key.
	 * @throws IllegalArgumentException if it is not the key of a member
	 */
	public MemberRecord {
		if (!MemberKeys.isMember(key)) {
			throw new IllegalArgumentException("'%s' is not the key of a member: it must begin with one of %s"
				.formatted(key, MemberKeys.PREFIXES));
		}
	}

	/**
	 * Begins the record of a server.
	 * @param address the address of the server in the cluster
	 * @return a builder for the fields
	 */
	public static Builder server(ServerAddress address) {
		Builder server = new Builder(MemberKeys.SERVERS + address);
		Stream.of("SUBMARINE", "WORKBENCH")
			.forEach((cluster) -> server.fields.putNull(cluster + "_SERVER_HOST").putNull(cluster + "_SERVER_PORT"));
		return server;
	}

	/**
	 * Begins the record of a client. Its key and fields have the names that Submarine
	 * gives those of an interpreter.
	 * @param id the id of the member
	 * @return a builder for the fields
	 */
	public static Builder client(String id) {
		return new Builder(MemberKeys.CLIENTS + id);
	}

	/**
	 * Reads JSON that the library has stored.
	 * @param key the key of the JSON, for the log
	 * @param json the JSON
	 * @return the fields; an empty object if it is no JSON object
	 */
	public static ObjectNode parse(String key, ByteString json) {
		try {
			if (JsonMapper.shared().readTree(json.toByteArray()) instanceof ObjectNode object) {
				return object;
			}
			logger.warn("The value of '{}' is not a JSON object: it is read as an empty one", key);
		}
		catch (RuntimeException ex) {
			logger.warn("The value of '{}' is not JSON: it is read as an empty object", key, ex);
		}
		return JsonMapper.shared().createObjectNode();
	}

	/**
	 * Creates a member from its record.
	 * @param cluster the name of the cluster
	 * @param key the key of the record
	 * @param fields the fields of the record
	 * @param state whether the heartbeats of the member arrive
	 * @param lease the lease of the record
	 * @param registeredAt the start time of a member that registered none
	 * @return the member
	 */
	public static ClusterMember member(String cluster, String key, ObjectNode fields, State state, long lease,
			Instant registeredAt) {
		boolean server = key.startsWith(MemberKeys.SERVERS);
		String id = id(key);
		String host = fields.path(HOST).asString("");
		int port = fields.path(PORT).asInt(0);
		if (server) {
			Optional<ServerAddress> address = read(id, ServerAddress::parse);
			host = address.map(ServerAddress::host).orElse("");
			port = address.map(ServerAddress::port).orElse(0);
		}
		Map<String, String> attributes = new HashMap<>();
		fields.path(ATTRIBUTES)
			.properties()
			.forEach((value) -> attributes.put(value.getKey(), value.getValue().asString("")));
		return new ClusterMember(id, server ? Kind.SERVER : Kind.CLIENT, cluster, host, port,
				read(fields.path(WEB_URI).asString(""), URI::create).filter((uri) -> !uri.toString().isEmpty()), state,
				lease, read(fields.path(server ? SERVER_START : INTERPRETER_START).asString(""), Instant::parse)
					.orElse(registeredAt),
				attributes);
	}

	private static <T> Optional<T> read(String text, Function<String, T> parser) {
		try {
			return Optional.of(parser.apply(text));
		}
		catch (IllegalArgumentException | DateTimeException ex) {
			return Optional.empty();
		}
	}

	private static String id(String key) {
		return key.substring((key.startsWith(MemberKeys.SERVERS) ? MemberKeys.SERVERS : MemberKeys.CLIENTS).length());
	}

	/** Collects the fields of a record. Used by one thread. */
	public static final class Builder {

		private final String key;

		private final ObjectNode fields = JsonMapper.shared().createObjectNode();

		private @Nullable String lockKey;

		private Builder(String key) {
			this.key = key;
		}

		/**
		 * Adds the address of a client.
		 * @param host the host
		 * @param port the port that the client listens on; 0 for none
		 * @return this
		 */
		public Builder reachedAt(String host, int port) {
			this.fields.put(HOST, host);
			if (port > 0) {
				this.fields.put(PORT, port);
			}
			return this;
		}

		/**
		 * Adds the address that a server has in one of the clusters.
		 * @param cluster {@code SUBMARINE} or {@code WORKBENCH}
		 * @param address the address; null if the server is not in that cluster
		 * @return this
		 */
		public Builder addressIn(String cluster, @Nullable ServerAddress address) {
			if (address != null) {
				this.fields.put(cluster + "_SERVER_HOST", address.host()).put(cluster + "_SERVER_PORT", address.port());
			}
			return this;
		}

		/**
		 * Adds the address of the member's web server.
		 * @param uri scheme, host, port, and the context path if it has one
		 * @return this
		 */
		public Builder web(URI uri) {
			if (this.key.startsWith(MemberKeys.SERVERS)) {
				this.fields.put("WEB_SERVER_PORT", uri.getPort());
			}
			this.fields.put(WEB_URI, uri.toString());
			return this;
		}

		/**
		 * Adds the process of the member.
		 * @param name the application's name
		 * @param node the name of the machine
		 * @param startedAt the time at which the process was started
		 * @return this
		 */
		public Builder process(String name, String node, Instant startedAt) {
			boolean server = this.key.startsWith(MemberKeys.SERVERS);
			this.fields.put("NODE_NAME", node).put(server ? SERVER_START : INTERPRETER_START, startedAt.toString());
			if (!server) {
				this.fields.put("INTP_PROCESS_NAME", name);
			}
			return this;
		}

		/**
		 * Adds the attempt that an interpreter was started by.
		 * @param server the server that the interpreter was started for
		 * @param startId the key of its lock
		 * @param token the token of its lock
		 * @return this
		 */
		public Builder startedFor(@Nullable String server, @Nullable String startId, @Nullable Long token) {
			this.lockKey = startId;
			this.fields.put(STARTED_FOR, server).put("INTP_START_ID", startId).put("INTP_FENCING", token);
			return this;
		}

		/**
		 * Creates the record. The registration counts as the first heartbeat.
		 * @param attributes the member's attributes by name
		 * @return the record
		 */
		public MemberRecord build(Map<String, String> attributes) {
			ObjectNode all = this.fields.deepCopy().put(HEARTBEAT, Clock.SYSTEM.instant().toString());
			ObjectNode others = all.putObject(ATTRIBUTES);
			new TreeMap<>(attributes).forEach(others::put);
			return new MemberRecord(this.key, ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(all)),
					this.lockKey);
		}

	}

}

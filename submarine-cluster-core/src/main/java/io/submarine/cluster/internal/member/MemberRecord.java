package io.submarine.cluster.internal.member;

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
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON record that a member stores under its key when it registers. Readers ignore
 * malformed fields, because a member is considered alive regardless of the content of its
 * record.
 *
 * @param key the key of the member's entry, which starts with one of
 * {@link MemberKeys#PREFIXES} and is the same for every registration of the member
 * @param json the fields of the record, serialized as JSON
 * @param lockKey the key of the start lock that a server held when it launched this
 * process, or {@code null} if there is none
 */
public record MemberRecord(String key, ByteString json, @Nullable String lockKey) {

	/**
	 * The name of the field that identifies the server for which an interpreter was
	 * started.
	 */
	public static final String STARTED_FOR = "INTP_SERVER";

	/**
	 * The name of the field that holds the time of the last heartbeat. Its initial value
	 * is the time of the registration.
	 */
	public static final String HEARTBEAT = "HEARTBEAT";

	private static final Logger logger = Loggers.get(MemberRecord.class);

	private static final String HOST = "INTP_TSERVER_HOST";

	private static final String PORT = "INTP_TSERVER_PORT";

	private static final String WEB_URI = "WEB_URI";

	private static final String SERVER_START = "SERVER_START_TIME";

	private static final String INTERPRETER_START = "INTP_START_TIME";

	private static final String SERVER_APPLICATION = "SERVER_PROCESS_NAME";

	private static final String CLIENT_APPLICATION = "INTP_PROCESS_NAME";

	private static final String ATTRIBUTES = "ATTRIBUTES";

	/**
	 * Validates the key.
	 * @throws IllegalArgumentException if the key is not a member key
	 */
	public MemberRecord {
		if (!MemberKeys.isMember(key)) {
			throw new IllegalArgumentException("'%s' is not a valid member key. A member key must start with one of %s."
				.formatted(key, MemberKeys.PREFIXES));
		}
	}

	/**
	 * Returns a builder for the record of a server.
	 * @param address the cluster address of the server
	 * @return a new builder
	 */
	public static Builder server(ServerAddress address) {
		Builder server = new Builder(MemberKeys.SERVERS + address);
		Stream.of("SUBMARINE", "WORKBENCH")
			.forEach((cluster) -> server.fields.putNull(cluster + "_SERVER_HOST").putNull(cluster + "_SERVER_PORT"));
		return server;
	}

	/**
	 * Returns a builder for the record of a client. The key and the field names are the
	 * ones that Apache Submarine uses for an interpreter.
	 * @param id the member ID
	 * @return a new builder
	 */
	public static Builder client(String id) {
		return new Builder(MemberKeys.CLIENTS + id);
	}

	/**
	 * Parses a JSON object that the library has stored. Invalid content is logged instead
	 * of causing an exception.
	 * @param key the key under which the JSON is stored, used only in log messages
	 * @param json the JSON to parse
	 * @return the parsed fields, or an empty object if the content is not a JSON object
	 */
	public static ObjectNode parse(String key, ByteString json) {
		try {
			if (JsonMapper.shared().readTree(json.toByteArray()) instanceof ObjectNode object) {
				return object;
			}
			logger.warn("The value of '{}' is not a JSON object and is treated as an empty object", key);
		}
		catch (RuntimeException ex) {
			logger.warn("The value of '{}' is not valid JSON and is treated as an empty object", key);
		}
		return JsonMapper.shared().createObjectNode();
	}

	/**
	 * Creates a {@link ClusterMember} from the fields of its record.
	 * @param cluster the name of the cluster
	 * @param key the key of the member's entry
	 * @param fields the fields of the record
	 * @param state the liveness of the member, based on its heartbeats
	 * @param lease the ID of the lease that the member's entry is bound to
	 * @param registeredAt the start time to use if the record contains no valid start
	 * time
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
				read(fields.path(WEB_URI).asString(""), URI::create).filter((uri) -> !uri.toString().isEmpty())
					.orElse(null),
				state, lease, read(fields.path(server ? SERVER_START : INTERPRETER_START).asString(""), Instant::parse)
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

	/**
	 * Returns the application name in a member's record, or an empty string if there is
	 * none.
	 */
	public static String applicationName(ObjectNode fields) {
		return fields.path(fields.has(SERVER_APPLICATION) ? SERVER_APPLICATION : CLIENT_APPLICATION).asString("");
	}

	static String hostName(ObjectNode fields) {
		return fields.path("NODE_NAME").asString("");
	}

	/**
	 * Returns the member ID that the key of a member's entry contains.
	 */
	public static String id(String key) {
		return key.substring((key.startsWith(MemberKeys.SERVERS) ? MemberKeys.SERVERS : MemberKeys.CLIENTS).length());
	}

	/**
	 * Builder for a {@link MemberRecord}. Not thread-safe.
	 */
	public static final class Builder {

		private final String key;

		private final ObjectNode fields = JsonMapper.shared().createObjectNode();

		private @Nullable String lockKey;

		private Builder(String key) {
			this.key = key;
		}

		/**
		 * Sets the address at which a client can be reached.
		 * @param host the host of the client
		 * @param port the port that the client listens on, or 0 if there is none
		 * @return this builder
		 */
		public Builder reachedAt(String host, int port) {
			this.fields.put(HOST, host);
			if (port > 0) {
				this.fields.put(PORT, port);
			}
			return this;
		}

		/**
		 * Sets the address of a server in the Submarine cluster or the Workbench cluster.
		 * @param cluster {@code SUBMARINE} or {@code WORKBENCH}
		 * @param address the address, or {@code null} if the server is not part of that
		 * cluster
		 * @return this builder
		 */
		public Builder addressIn(String cluster, @Nullable ServerAddress address) {
			if (address != null) {
				this.fields.put(cluster + "_SERVER_HOST", address.host()).put(cluster + "_SERVER_PORT", address.port());
			}
			return this;
		}

		/**
		 * Sets the address of the member's web server.
		 * @param uri a URI that consists of the scheme, host, port and, if there is one,
		 * the context path
		 * @return this builder
		 */
		public Builder web(URI uri) {
			if (this.key.startsWith(MemberKeys.SERVERS)) {
				this.fields.put("WEB_SERVER_PORT", uri.getPort());
			}
			this.fields.put(WEB_URI, uri.toString());
			return this;
		}

		/**
		 * Sets the fields that describe the member's process.
		 * @param name the application name
		 * @param node the name of the machine
		 * @param startedAt the time at which the process was started
		 * @return this builder
		 */
		public Builder process(String name, String node, Instant startedAt) {
			boolean server = this.key.startsWith(MemberKeys.SERVERS);
			this.fields.put("NODE_NAME", node).put(server ? SERVER_START : INTERPRETER_START, startedAt.toString());
			this.fields.put(server ? SERVER_APPLICATION : CLIENT_APPLICATION, name);
			return this;
		}

		/**
		 * Sets the fields that identify the start attempt that launched an interpreter
		 * process.
		 * @param server the server for which the interpreter was started
		 * @param startId the key of the lock that the start attempt holds
		 * @param token the fencing token of that lock
		 * @return this builder
		 */
		public Builder startedFor(@Nullable String server, @Nullable String startId, @Nullable Long token) {
			this.lockKey = startId;
			this.fields.put(STARTED_FOR, server).put("INTP_START_ID", startId).put("INTP_FENCING", token);
			return this;
		}

		/**
		 * Builds the record. The heartbeat field is set to the current time, because the
		 * registration is treated as the first heartbeat.
		 * @param attributes the member's attributes, keyed by name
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

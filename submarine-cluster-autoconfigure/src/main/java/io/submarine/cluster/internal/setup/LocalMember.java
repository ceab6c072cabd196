package io.submarine.cluster.internal.setup;

import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.member.ClusterRegistration;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ClusterProperties.Member;
import io.submarine.cluster.internal.properties.InterpreterProperties;
import io.submarine.cluster.internal.properties.WebPaths;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Builds the member record with which this instance registers in the cluster directory.
 */
public final class LocalMember implements ClusterRegistration.Registrant {

	private static final Instant STARTED_AT = Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());

	private final ClusterName name;

	private final ModeSetup setup;

	private final Environment environment;

	private final WebPaths paths;

	private final String application;

	private final String clientName;

	private final Member member;

	private final InterpreterProperties.Start start;

	private final ObjectProvider<ClusterMemberCustomizer> customizers;

	private final @Nullable ClusterServer server;

	public LocalMember(ClusterName name, ModeSetup setup, Member member, @Nullable ClusterServer server,
			String application, String clientName, Environment environment, WebPaths paths,
			ObjectProvider<ClusterMemberCustomizer> customizers) {
		this.name = name;
		this.setup = setup;
		this.application = application;
		this.clientName = clientName;
		this.server = server;
		this.environment = environment;
		this.paths = paths;
		this.member = InterpreterProperties.of(environment).addTo(member);
		this.start = InterpreterProperties.Start.of(environment);
		this.customizers = customizers;
		checkId((member.id() != null) ? name.property("member.id") : InterpreterProperties.PREFIX + ".group-id",
				this.member.id());
		checkHost(name.property("member.host"), member.host());
	}

	private static void checkHost(String property, @Nullable String host) {
		try {
			if (host != null) {
				new ServerAddress(host, 0);
			}
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException("The value of " + property + " is invalid: " + ex.getMessage(),
					"Specify a host name or IP address without a port and without brackets, such as "
							+ "'10.0.0.9' or 'fd00::9'.",
					ex);
		}
	}

	private static void checkId(String property, @Nullable String id) {
		String problem = (id != null) ? Keys.problem(MemberKeys.CLIENTS + id) : null;
		if (problem != null) {
			throw new ClusterStartException(
					("%s is '%s', which is not a valid member ID. The ID becomes part of a key in the "
							+ "key-value store, and that key would be invalid: %s")
						.formatted(property, id, problem),
					"Choose an ID that consists of letters, digits and '-', such as 'worker-1'.");
		}
	}

	@Override
	public String id() {
		if (this.server != null) {
			return this.server.address().toString();
		}
		String id = this.member.id();
		return (id != null) ? id : this.clientName;
	}

	@Override
	public boolean isStartedByServer() {
		return this.server == null && this.start.startId() != null;
	}

	/**
	 * Builds the current member record. It includes the attributes added by
	 * {@link ClusterMemberCustomizer} beans and, once the web server has started, the
	 * HTTP port.
	 */
	@Override
	public MemberRecord describe() {
		MemberRecord.Builder member = (this.server != null) ? server(this.server.address()) : client();
		Map<String, String> attributes = new TreeMap<>();
		this.customizers.orderedStream().forEach((customizer) -> customizer.customize(attributes));
		return member.process(this.application, MachineName.get(), STARTED_AT).build(attributes);
	}

	private MemberRecord.Builder server(ServerAddress address) {
		MemberRecord.Builder member = MemberRecord.server(address)
			.addressIn("SUBMARINE", addressIn(ClusterName.SUBMARINE, address))
			.addressIn("WORKBENCH", addressIn(ClusterName.WORKBENCH, address));
		int webPort = webPort();
		return (webPort > 0) ? member.web(uri(webHost().orElse(address.host()), webPort)) : member;
	}

	/**
	 * Returns this instance's server address in the given cluster, or {@code null} if the
	 * instance is not a server of that cluster.
	 */
	private @Nullable ServerAddress addressIn(ClusterName other, ServerAddress own) {
		if (other == this.name) {
			return own;
		}
		if (!other.isWanted(this.environment)) {
			return null;
		}
		ClusterProperties properties = PropertyBinder.bind(other, this.environment);
		return properties.enabled() ? ModeSetup.of(other, this.environment, properties).role().self() : null;
	}

	private MemberRecord.Builder client() {
		Integer port = this.member.port();
		int webPort = webPort();
		String host = host();
		MemberRecord.Builder member = MemberRecord.client(id()).reachedAt(host, (port != null) ? port : webPort);
		if (webPort > 0) {
			member.web(uri(host, webPort));
		}
		return isStartedByServer() ? member.startedFor(this.start.server(), this.start.startId(), this.start.fencing())
				: member;
	}

	private String host() {
		String host = this.member.host();
		return (host != null) ? host : webHost().orElseGet(this.setup::clientHost);
	}

	/**
	 * Returns the address to which the web server is bound, or an empty result if the web
	 * server listens on all interfaces.
	 */
	private Optional<String> webHost() {
		return Optional.ofNullable(this.environment.getProperty("server.address"))
			.filter(StringUtils::hasText)
			.map((bound) -> ServerAddress.parse(bound).host())
			.filter((bound) -> !bound.equals("0.0.0.0") && !bound.equals("::"));
	}

	private URI uri(String host, int port) {
		boolean secure = Binder.get(this.environment)
			.bind("server.ssl", Bindable.mapOf(String.class, String.class))
			.isBound() && this.environment.getProperty("server.ssl.enabled", Boolean.class, true);
		return URI
			.create((secure ? "https" : "http") + "://" + new ServerAddress(host, port) + this.paths.encodedRoot());
	}

	private int webPort() {
		return this.environment.getProperty("local.server.port", Integer.class, 0);
	}

}

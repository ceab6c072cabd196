package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle steps of an instance in database mode.
 *
 * @param name the name that identifies the cluster in messages
 * @param poller the poller that the server and the client share
 * @param joinLimit how long the startup of a server or standby waits to join the cluster,
 * in addition to the time that a takeover needs
 * @param heartbeatTimeout the time after which an unresponsive instance is treated as
 * crashed
 */
public record DatabaseInstanceMode(String name, RegistryPoller poller, Duration joinLimit,
		Duration heartbeatTimeout) implements InstanceMode {

	/**
	 * How long the startup of a client waits until it has seen the heartbeats of the
	 * instances in the database. That can take longer than the timeout of a call.
	 */
	private static final Duration ADMISSION_LIMIT = Duration.ofSeconds(10);

	@Override
	public JRaftClusterServer newServer(ServerSettings settings, TransportSettings transport) {
		return new JRaftClusterServer(settings, transport, this.poller);
	}

	@Override
	public RoutedClusterClient newClient(ClientSettings settings, Connector connector, @Nullable LocalServer local) {
		return new RoutedClusterClient(settings, connector, local, this.poller);
	}

	@Override
	public void configure(Jobs jobs) {
		jobs.checkDataLoss();
	}

	@Override
	public void startInBackground(Runnable start) {
		// Starting the cluster creates beans such as the DataSource, which must not
		// happen on a background thread.
	}

	@Override
	public String describe(ProcessRole role, @Nullable ServerAddress address) {
		return "This instance %s cluster '%s' (database mode): %s".formatted(
				role.server() ? "has the address " + address + " in" : "is a client of", this.name, role.reason());
	}

	@Override
	public void awaitJoin(ProcessRole role, BooleanSupplier joined, BooleanSupplier startsEarly, Connector connector,
			Supplier<ClusterView> view) {
		// The details of the view name the instances that do not respond.
		WaitLog log = new WaitLog(this.name, view, List::of);
		if (role.server()) {
			try (ServerProbe probe = new ServerProbe(this.poller, connector, this.heartbeatTimeout, Clock.SYSTEM)) {
				QuorumWait.awaitJoin(
						() -> joined.getAsBoolean() || (probe.areServersGone() && startsEarly.getAsBoolean()),
						this.joinLimit, this.poller::isTakeoverPending, log);
			}
		}
		else {
			QuorumWait.awaitJoin(() -> joined.getAsBoolean() || startsEarly.getAsBoolean() || findsNoInstance(),
					ADMISSION_LIMIT, () -> false, log);
		}
	}

	@Override
	public boolean areServersGone(@Nullable JRaftClusterServer server) {
		Tables tables = this.poller.tables();
		return tables != null && this.poller.areServersGone()
				&& (server == null || !server.isOnlyVoterOf(tables.row().dataSet()));
	}

	@Override
	public Supplier<DatabaseView> databaseView(@Nullable JRaftClusterServer server) {
		return () -> {
			Tables tables = this.poller.tables();
			return new DatabaseView(this.poller.problem(),
					Duration.ofMillis((tables != null) ? tables.row().idleMillis() : 0), dataLoss(server));
		};
	}

	@Override
	public void clientStopping(RoutedClusterClient client) {
		ShutdownAnnouncement.publish(client);
	}

	@Override
	public void afterStop() {
		this.poller.stop();
	}

	private boolean findsNoInstance() {
		Tables tables = this.poller.tables();
		return this.poller.problem() != null || (tables != null && tables.running().isEmpty());
	}

	private static DatabaseView.@Nullable DataLoss dataLoss(@Nullable JRaftClusterServer server) {
		return Optional.ofNullable(server)
			.flatMap(JRaftClusterServer::replica)
			.flatMap((replica) -> replica.entries(Keys.POSSIBLE_DATA_LOSS, "", 1, true).entries().stream().findFirst())
			.map((entry) -> DatabaseView.DataLoss.parse(entry.value()))
			.orElse(null);
	}

}

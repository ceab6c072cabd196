package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs processes of {@link DatabaseInstanceMain} in database mode. Each instance reaches
 * the database through a separate {@link TcpProxy}.
 */
public final class DatabaseDeployment implements BeforeEachCallback, AfterEachCallback {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private final List<Instance> instances = new CopyOnWriteArrayList<>();

	private TestFolder folder = TestFolder.none();

	private boolean proxied;

	private Supplier<List<String>> build = DatabaseDeployment::currentBuild;

	/** The zones of a partition. Instances that are not listed are in zone 0. */
	private volatile Map<Instance, Integer> zones = Map.of();

	@Override
	public void beforeEach(ExtensionContext context) {
		this.folder = TestFolder.create(context);
	}

	@Override
	public void afterEach(ExtensionContext context) throws IOException {
		for (Instance instance : this.instances) {
			instance.remove();
		}
		this.folder.close(context.getExecutionException().isPresent());
	}

	/**
	 * Makes new instances advertise the proxy in front of their cluster port. This is not
	 * the default, because a proxy still accepts connections after its instance has
	 * exited, unless the test has used {@link Instance#crash}.
	 */
	public void useClusterProxies() {
		this.proxied = true;
	}

	/**
	 * Holds back all traffic between instances in different zones. Instances that are not
	 * listed are in zone 0, so an empty map heals the partition. Requires Linux and
	 * {@link #useClusterProxies}.
	 */
	public void partition(Map<Instance, Integer> zones) {
		this.zones = Map.copyOf(zones);
		this.instances.forEach((instance) -> instance.clusterPort.partitionChanged());
	}

	/** Returns the command that runs {@link DatabaseInstanceMain} with this build. */
	public static List<String> currentBuild() {
		return Jvm.withDatabase(Jvm.quickCommand(DatabaseInstanceMain.class));
	}

	/** Makes new instances use this command, which runs {@link DatabaseInstanceMain}. */
	public void useBuild(List<String> command) {
		this.build = () -> command;
	}

	/** Starts an instance with a new address and an empty disk, and does not wait. */
	public Instance start(String url, List<String> properties) throws IOException {
		Instance instance = new Instance(nextName(), url, properties);
		this.instances.add(instance);
		return instance;
	}

	/** Like {@link #start}, but the new instance receives a copy of an existing disk. */
	public Instance startWithCopyOfDisk(Instance original, String url, List<String> properties) throws IOException {
		FileSystemUtils.copyRecursively(file(original.name), file(nextName()));
		return start(url, properties);
	}

	private String nextName() {
		return "instance-" + (this.instances.size() + 1);
	}

	public List<Instance> running() {
		return this.instances.stream().filter((instance) -> instance.process.isAlive()).toList();
	}

	/**
	 * Waits until the cluster has exactly this many servers and all of them are
	 * available. Returns the servers, starting with the Raft leader.
	 */
	public List<Instance> awaitServers(int count) {
		return awaitServers(count, this::running);
	}

	/** Queries only the given instances, because a call to a paused instance blocks. */
	public static List<Instance> awaitServers(int count, Supplier<List<Instance>> candidates) {
		return await(count + " servers").until(() -> {
			List<Instance> servers = new ArrayList<>();
			List<String> voters = List.of();
			for (Instance instance : candidates.get()) {
				String status = instance.call("status");
				if (status.startsWith("LEADER AVAILABLE")) {
					servers.add(0, instance);
					voters = Stream.of(status.split(" ", -1)).skip(2).sorted().toList();
				}
				else if (status.startsWith("FOLLOWER AVAILABLE")) {
					servers.add(instance);
				}
			}
			return servers.stream().map((server) -> server.address).sorted().toList().equals(voters) ? servers
					: List.<Instance>of();
		}, (servers) -> servers.size() == count);
	}

	public static ConditionFactory await(String what) {
		return Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(100));
	}

	/** Returns the lines of all instances that contain the given text. */
	public List<String> logged(String text) throws IOException {
		List<String> lines = new ArrayList<>();
		for (Instance instance : this.instances) {
			Files.readString(file(instance + ".log"))
				.lines()
				.filter((line) -> line.contains(text))
				.forEach((line) -> lines.add(instance + ": " + line));
		}
		return lines;
	}

	/** Returns the time of a line that {@link #logged} has returned. */
	public static Instant timeOf(String line) {
		return OffsetDateTime.parse(line.split(" ", -1)[1]).toInstant();
	}

	/**
	 * Returns the times at which one of two servers has continued as the only server.
	 * Such a takeover keeps the revisions, so only the log reveals it.
	 */
	public List<Instant> survivorTakeovers() throws IOException {
		return logged("continues as the only server").stream().map(DatabaseDeployment::timeOf).toList();
	}

	public void dump(String url) {
		if (url.startsWith("jdbc:mariadb:")) {
			runMariaDbTool("mariadb-dump", url, "--result-file=dump.sql");
		}
		else {
			run("pg_dump", "--clean", "--if-exists", "--file=dump.sql", "--dbname=" + uri(url));
		}
	}

	/**
	 * Replaces the tables of a database with the last dump. By default, the tools do not
	 * use a transaction, so the instances see every intermediate state.
	 */
	public void restore(String url) {
		if (url.startsWith("jdbc:mariadb:")) {
			runMariaDbTool("mariadb", url, "--binary-mode < dump.sql");
		}
		else {
			run("psql", "--set=ON_ERROR_STOP=1", "--file=dump.sql", "--dbname=" + uri(url));
		}
	}

	public void dumpPostgresArchive(String url) {
		run("pg_dump", "--format=custom", "--file=dump.archive", "--dbname=" + uri(url));
	}

	/** Like {@link #restore}, but for the result of {@link #dumpPostgresArchive}. */
	public void restorePostgresArchive(String url) {
		run("pg_restore", "--clean", "--dbname=" + uri(url), "dump.archive");
	}

	private void runMariaDbTool(String tool, String url, String arguments) {
		URI uri = uri(url);
		run("sh", "-c", "exec %s --no-defaults --host=%s --port=%s --%s %s %s".formatted(tool, uri.getHost(),
				uri.getPort(), uri.getQuery().replace("&", " --"), uri.getPath().substring(1), arguments));
	}

	private void run(String... command) {
		assertThat(OwnedProcess.start(List.of(command), this.folder.path(), file(command[0] + ".log")).awaitEnd(LIMIT))
			.as("exit code of %s", command[0])
			.hasValue(0);
	}

	private static URI uri(String url) {
		return URI.create(url.substring("jdbc:".length()));
	}

	private Path file(String name) {
		return this.folder.path().resolve(name);
	}

	/** One instance, which keeps its address and its disk when it is restarted. */
	public final class Instance {

		private final Queue<Socket> idleConnections = new ConcurrentLinkedQueue<>();

		private final int commandPort = FreePorts.next();

		private final String name;

		private final String address;

		private final TcpProxy database;

		private final TcpProxy clusterPort;

		private final List<String> command;

		/** The origins of the connections to the cluster port. Guarded by that proxy. */
		private final Map<Socket, Optional<Instance>> callers = new WeakHashMap<>();

		private volatile OwnedProcess process;

		private volatile boolean removed;

		private Instance(String name, String url, List<String> properties) throws IOException {
			int port = FreePorts.next();
			this.name = name;
			this.database = new TcpProxy(uri(url).getPort());
			this.clusterPort = new TcpProxy(port, this::isPartitionedFrom);
			this.address = "127.0.0.1:" + (DatabaseDeployment.this.proxied ? this.clusterPort.port() : port);
			this.command = new ArrayList<>(DatabaseDeployment.this.build.get());
			this.command
				.addAll(List.of("--logging.pattern.console=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %p [%t] %logger : %m%n",
						"--submarine.server.addr=database:shop", "--commands=127.0.0.1:" + this.commandPort,
						"--spring.datasource.url=" + url.replaceFirst(":\\d+/", ":" + this.database.port() + "/")));
			if (!properties.contains("submarine.cluster.role=client")) {
				this.command.addAll(List.of("--submarine.cluster.self=" + this.address,
						"--submarine.cluster.bind-address=127.0.0.1:" + port,
						"--submarine.cluster.data-dir=" + file(name)));
			}
			properties.forEach((property) -> this.command.add("--" + property));
			this.process = launch();
		}

		private OwnedProcess launch() {
			return OwnedProcess.start(this.command, DatabaseDeployment.this.folder.path(), file(this.name + ".log"));
		}

		/** Kills the process, and makes its proxy refuse connections until a restart. */
		public void crash() throws IOException {
			this.clusterPort.closePort();
			this.process.kill();
		}

		public void restart() throws IOException {
			disconnect();
			this.clusterPort.openPort();
			this.process = launch();
		}

		public void deleteDisk() throws IOException {
			FileSystemUtils.deleteRecursively(file(this.name));
		}

		public void replaceDiskWithCopyOf(Instance original) throws IOException {
			deleteDisk();
			FileSystemUtils.copyRecursively(file(original.name), file(this.name));
		}

		/** Kills the instance permanently, and releases everything except its log. */
		public void remove() throws IOException {
			this.removed = true;
			this.process.kill();
			this.database.close();
			this.clusterPort.close();
			disconnect();
			deleteDisk();
		}

		public boolean isRemoved() {
			return this.removed;
		}

		/**
		 * A connection whose caller has already closed it waits for the partition to
		 * heal.
		 */
		private boolean isPartitionedFrom(Socket accepted) {
			Map<Instance, Integer> current = DatabaseDeployment.this.zones;
			return !current.isEmpty() && this.callers.computeIfAbsent(accepted, this::findCaller)
				.filter((caller) -> current.getOrDefault(caller, 0).equals(current.getOrDefault(this, 0)))
				.isEmpty();
		}

		private Optional<Instance> findCaller(Socket accepted) {
			return CallerSocket.of(accepted)
				.flatMap((socket) -> running().stream().filter((other) -> socket.belongsTo(other.process)).findFirst());
		}

		private void disconnect() throws IOException {
			for (Socket socket = this.idleConnections.poll(); socket != null; socket = this.idleConnections.poll()) {
				socket.close();
			}
		}

		public void awaitAvailable() {
			await(this.name + " is available").failFast(this.name + " has exited", () -> !this.process.isAlive())
				.until(this::isAvailable);
		}

		public boolean isAvailable() {
			return call("status").contains(" AVAILABLE");
		}

		/**
		 * Sends a command and returns the response, which is
		 * {@link DatabaseInstanceMain#FAILED} if the instance is not running.
		 */
		public String call(String line) {
			try {
				Socket idle = this.idleConnections.poll();
				Socket socket = (idle != null) ? idle : new Socket(InetAddress.getLoopbackAddress(), this.commandPort);
				String response = null;
				try {
					socket.setSoTimeout((int) LIMIT.toMillis());
					socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
					response = new BufferedReader(
							new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
						.readLine();
				}
				finally {
					if (response != null) {
						this.idleConnections.add(socket);
					}
					else {
						socket.close();
					}
				}
				return (response != null) ? response : DatabaseInstanceMain.FAILED;
			}
			catch (IOException ex) {
				return DatabaseInstanceMain.FAILED;
			}
		}

		public OwnedProcess process() {
			return this.process;
		}

		public TcpProxy database() {
			return this.database;
		}

		public TcpProxy clusterPort() {
			return this.clusterPort;
		}

		@Override
		public String toString() {
			return this.name;
		}

	}

}

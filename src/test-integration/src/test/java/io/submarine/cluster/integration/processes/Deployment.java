package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.metadata.MetadataTemplates;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.testing.FreePorts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Processes of {@link InstanceMain} under one name, as a Deployment has them. Instance
 * <i>n</i> has the address 127.0.1.<i>n</i>, and a hosts file stands for the DNS.
 */
public final class Deployment implements BeforeEachCallback, AfterEachCallback {

	/** The name of all instances. */
	public static final String NAME = "instances.test";

	/** Instances wait 45 s before they give up a majority. */
	private static final Duration LIMIT = Duration.ofMinutes(2);

	private final int port = FreePorts.next();

	private final Map<Integer, OwnedProcess> processes = new ConcurrentSkipListMap<>();

	private final Map<Integer, ServerProbe> probes = new ConcurrentSkipListMap<>();

	private final Set<Integer> named = new ConcurrentSkipListSet<>();

	private final List<String> properties = new ArrayList<>();

	private final List<Path> logs = new CopyOnWriteArrayList<>();

	private final Map<Integer, Path> presentLogs = new ConcurrentSkipListMap<>();

	private final GrpcConnector probing = new GrpcConnector(ClusterProcesses.CLUSTER, "probe",
			TransportSettings.DEFAULT);

	private final Deque<Runnable> clients = new ArrayDeque<>();

	private TestFolder folder = TestFolder.none();

	/** What the DNS answers in place of the truth. */
	private volatile @Nullable List<Integer> staleAnswer;

	@Override
	public void beforeEach(ExtensionContext context) {
		this.folder = TestFolder.create(context);
		assumeTrue(canBind(), "the loopback interface has only one address");
		publish();
	}

	private static boolean canBind() {
		try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getAllByName(host(1))[0])) {
			return socket.isBound();
		}
		catch (IOException ex) {
			return false;
		}
	}

	@Override
	public void afterEach(ExtensionContext context) {
		try {
			this.clients.forEach(Runnable::run);
			this.probing.close();
		}
		finally {
			this.processes.values().forEach(OwnedProcess::kill);
			this.folder.close(context.getExecutionException().isPresent());
		}
	}

	/** Sets properties of the instances that start from now on, as {@code a=b}. */
	public void set(String... properties) {
		this.properties.clear();
		this.properties.addAll(List.of(properties));
	}

	/**
	 * Starts instances with what their data directories have, and adds them to the name.
	 */
	public void start(int... instances) {
		IntStream.of(instances).forEach(this.named::add);
		publish();
		for (int instance : instances) {
			List<String> command = Jvm.quickCommand(InstanceMain.class,
					"--submarine.server.addr=dns:%s:%s".formatted(NAME, this.port),
					"--submarine.cluster.self=" + host(instance),
					"--submarine.cluster.data-dir=" + dataDirectory(instance));
			command.addAll(1, List.of("-Djdk.net.hosts.file=" + file("hosts"), "-Dsun.net.inetaddr.ttl=0",
					"-Dsun.net.inetaddr.negative.ttl=0", "-Dsubmarine.cluster.security.mode=none"));
			this.properties.forEach((property) -> command.add("--" + property));
			Path log = file("instance-%s-%s.log".formatted(instance, this.logs.size()));
			this.processes.put(instance, OwnedProcess.start(command, this.folder.path(), log));
			this.logs.add(log);
			this.presentLogs.put(instance, log);
		}
	}

	/** Waits until instances have taken their locks. */
	public void awaitReady(int... instances) {
		IntStream.of(instances).forEach((instance) -> awaitLogged(instance, InstanceMain.READY));
	}

	public void awaitLogged(int instance, String text) {
		await("'%s' of instance %s".formatted(text, instance)).atMost(LIMIT).until(() -> log(instance).contains(text));
	}

	/** Sends SIGTERM, and does not wait. */
	public void terminate(int... instances) {
		IntStream.of(instances).mapToObj(this::process).forEach(OwnedProcess::beginToTerminate);
	}

	/** Waits until terminated instances have ended by themselves, and unlists them. */
	public void awaitEnd(int... instances) {
		for (int instance : instances) {
			assertThat(process(instance).awaitEnd(ClusterProcesses.LIMIT)).as("instance %s", instance).hasValue(143);
			delete(instance);
		}
	}

	/** Kills instances, which stay under the name. */
	public void kill(int... instances) {
		IntStream.of(instances).mapToObj(this::process).parallel().forEach(OwnedProcess::kill);
	}

	/** Kills instances, and takes them out of the name. */
	public void delete(int... instances) {
		kill(instances);
		IntStream.of(instances).forEach(this.named::remove);
		publish();
	}

	/** Lets the DNS give this answer from now on; with {@code null}, the true one. */
	public void answer(@Nullable List<Integer> instances) {
		this.staleAnswer = instances;
		publish();
	}

	private List<Integer> answer() {
		List<Integer> stale = this.staleAnswer;
		return (stale != null) ? stale : List.copyOf(this.named);
	}

	private void publish() {
		try {
			Files.write(file("hosts.new"), answer().stream().map((instance) -> host(instance) + " " + NAME).toList());
			Files.move(file("hosts.new"), file("hosts"), StandardCopyOption.ATOMIC_MOVE);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Waits until a leader says that so many vote, all of them running instances. */
	public int[] awaitVoters(int count) {
		return await("%s voters".formatted(count)).atMost(LIMIT)
			.until(() -> status(leader()).stream()
				.flatMap((status) -> status.getPeersList().stream())
				.mapToInt((voter) -> IntStream.of(running())
					.filter((instance) -> address(instance).toString().equals(voter))
					.findAny()
					.orElse(0))
				.toArray(), (voters) -> voters.length == count && IntStream.of(voters).allMatch(this::votes));
	}

	private boolean votes(int instance) {
		return instance != 0 && status(instance)
			.filter((status) -> status.getStatus().equals("AVAILABLE") && !status.getRole().equals("CLIENT"))
			.isPresent();
	}

	public int leader() {
		return await("a leader").atMost(LIMIT)
			.until(() -> IntStream.of(running())
				.filter((instance) -> status(instance).filter((reply) -> reply.getRole().equals("LEADER")).isPresent())
				.findAny(), (found) -> found.isPresent())
			.orElseThrow();
	}

	private Optional<StatusReply> status(int instance) {
		return this.probes.computeIfAbsent(instance, (key) -> new ServerProbe(this.probing.connect(address(key))))
			.status();
	}

	public int[] running() {
		return this.processes.keySet()
			.stream()
			.mapToInt((key) -> key)
			.filter((key) -> process(key).isAlive())
			.toArray();
	}

	/** A client in this JVM that knows only the name. */
	public ClusterMetadataTemplate client() {
		GrpcConnector grpc = new GrpcConnector(ClusterProcesses.CLUSTER, "client", TransportSettings.DEFAULT);
		ServerAddress name = new ServerAddress(NAME, this.port);
		ClientSettings usual = ClientSettings.of(ClusterProcesses.CLUSTER, "client", List.of(name));
		RoutedClusterClient client = new RoutedClusterClient(
				new ClientSettings(usual.cluster(), usual.memberName(), usual.servers(), usual.operationTimeout(),
						usual.sessionTtl(), usual.maxPending(), usual.statusInterval(), usual.maxBackOff(),
						usual.callbackThreads(), usual.retryQueue(), usual.readsWithoutQuorum()),
				withThisDns(grpc), null);
		this.clients.push(grpc::close);
		this.clients.push(client::close);
		client.start();
		return MetadataTemplates.of(client);
	}

	private Connector withThisDns(Connector real) {
		return (Connector) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Connector.class },
				(proxy, method, arguments) -> {
					if (!method.getName().equals("lookUp")) {
						return method.invoke(real, arguments);
					}
					@SuppressWarnings("unchecked")
					Consumer<List<ServerAddress>> found = (Consumer<List<ServerAddress>>) arguments[1];
					found.accept(answer().stream().map(this::address).toList());
					return null;
				});
	}

	/** What the present process of an instance has printed. */
	public String log(int instance) throws IOException {
		return Files.readString(this.presentLogs.get(instance));
	}

	/** The lines with a text that any process has printed, also one that has ended. */
	public List<String> logged(String text) throws IOException {
		List<String> lines = new ArrayList<>();
		for (Path log : this.logs) {
			Files.readString(log)
				.lines()
				.filter((line) -> line.contains(text))
				.forEach((line) -> lines.add(log.getFileName() + ": " + line));
		}
		return lines;
	}

	/** Asks an instance until it says that it waits for this. */
	public void awaitWaiting(int instance, String text) {
		await(text).atMost(LIMIT).pollInterval(Duration.ofMillis(250)).until(() -> {
			process(instance).send("waiting");
			return log(instance).lines().anyMatch((line) -> line.startsWith(ServerMain.ANSWER) && line.contains(text));
		});
	}

	public OwnedProcess process(int instance) {
		return this.processes.get(instance);
	}

	public Path dataDirectory(int instance) {
		return file("data-" + instance);
	}

	public Path file(String name) {
		return this.folder.path().resolve(name);
	}

	private ServerAddress address(int instance) {
		return new ServerAddress(host(instance), this.port);
	}

	private static String host(int instance) {
		return "127.0.1." + instance;
	}

}

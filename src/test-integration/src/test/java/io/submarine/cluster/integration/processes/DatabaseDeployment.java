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
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.TcpProxy;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs processes of {@link DatabaseInstanceMain}, by default in database mode. Each
 * instance reaches the database through a separate {@link TcpProxy}.
 */
public final class DatabaseDeployment implements BeforeEachCallback, AfterEachCallback {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private final List<Instance> instances = new CopyOnWriteArrayList<>();

	private TestFolder folder = TestFolder.none();

	@Override
	public void beforeEach(ExtensionContext context) {
		open(TestFolder.create(context));
	}

	/** Prepares a deployment that several tests share, and that is no extension. */
	public void open(TestFolder folder) {
		this.folder = folder;
	}

	@Override
	public void afterEach(ExtensionContext context) throws IOException {
		close(context.getExecutionException().isPresent());
	}

	public void close(boolean keepLogs) throws IOException {
		for (Instance instance : this.instances) {
			instance.remove();
		}
		this.folder.close(keepLogs);
	}

	/** Starts an instance, and does not wait for it. */
	public Instance start(String url, List<String> properties) throws IOException {
		return start("database:shop", url, properties);
	}

	/** Starts an instance with the given {@code submarine.server.addr}. */
	public Instance start(String address, String url, List<String> properties) throws IOException {
		Instance instance = new Instance("instance-" + (this.instances.size() + 1), address, url, properties);
		this.instances.add(instance);
		return instance;
	}

	public List<Instance> running() {
		return this.instances.stream().filter((instance) -> instance.process.isAlive()).toList();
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

	public void dumpPostgres(String url) {
		run("pg_dump", "--format=custom", "--file=dump.archive", "--dbname=" + uri(url));
	}

	/**
	 * Replaces the tables with the last dump. The tool uses no transaction, so the
	 * instances see every intermediate state.
	 */
	public void restorePostgres(String url) {
		run("pg_restore", "--clean", "--if-exists", "--dbname=" + uri(url), "dump.archive");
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

	/** One instance, which stores nothing on its disk in database mode. */
	public final class Instance {

		private final Queue<Socket> idleConnections = new ConcurrentLinkedQueue<>();

		private final int commandPort = FreePorts.next();

		private final String name;

		private final TcpProxy database;

		private final List<String> command;

		private volatile OwnedProcess process;

		private volatile boolean removed;

		private Instance(String name, String address, String url, List<String> properties) throws IOException {
			this.name = name;
			this.database = new TcpProxy(uri(url).getPort());
			this.command = Jvm.withDatabase(Jvm.quickCommand(DatabaseInstanceMain.class));
			this.command
				.addAll(List.of("--logging.pattern.console=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %p [%t] %logger : %m%n",
						"--submarine.server.addr=" + address, "--commands=127.0.0.1:" + this.commandPort,
						"--spring.datasource.url=" + this.database.inFrontOf(url)));
			properties.forEach((property) -> this.command.add("--" + property));
			this.process = launch();
		}

		private OwnedProcess launch() {
			return OwnedProcess.start(this.command, DatabaseDeployment.this.folder.path(), file(this.name + ".log"));
		}

		public void restart() throws IOException {
			disconnect();
			this.process = launch();
		}

		/** Kills the instance permanently, and releases everything except its log. */
		public void remove() throws IOException {
			this.removed = true;
			this.process.kill();
			this.database.close();
			disconnect();
		}

		public boolean isRemoved() {
			return this.removed;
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
			return call("status").equals("AVAILABLE");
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

		@Override
		public String toString() {
			return this.name;
		}

	}

}

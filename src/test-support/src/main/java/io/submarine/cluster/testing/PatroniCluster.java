package io.submarine.cluster.testing;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Three PostgreSQL servers on the loopback interface, which Patroni manages with etcd and
 * strict synchronous replication. The methods of {@link DatabaseServer} refer to the
 * current primary, so the port changes with each failover. Not thread-safe.
 */
public final class PatroniCluster implements DatabaseServer {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	/** Kills Patroni first, so that it neither restarts PostgreSQL nor hands over. */
	private static final String CRASH = "kill -KILL $(cat $member.pid); rm $member.pid; "
			+ "\"$bin/pg_ctl\" stop -D $member -m immediate";

	/**
	 * The timeouts are much shorter than the defaults, so that a failover takes seconds.
	 */
	private static final String START = """
			cat > $member.yml <<END
			scope: test
			name: $member
			restapi: {listen: "127.0.0.1:$api", connect_address: "127.0.0.1:$api"}
			etcd3: {host: "127.0.0.1:$etcd"}
			watchdog: {mode: "off"}
			bootstrap:
			  dcs: {ttl: 5, loop_wait: 1, retry_timeout: 2, synchronous_mode: true, synchronous_mode_strict: true}
			  initdb: [no-sync, {encoding: UTF8}, {locale: C}, {auth: scram-sha-256}]
			postgresql:
			  listen: 127.0.0.1:$port
			  connect_address: 127.0.0.1:$port
			  data_dir: $PWD/$member
			  bin_dir: $bin
			  pgpass: $PWD/$member.pgpass
			  basebackup: [no-sync, {checkpoint: fast}]
			  parameters: {fsync: "off", unix_socket_directories: "$PWD"}
			  authentication:
			    superuser: {username: test, password: "$password"}
			    replication: {username: replicator, password: "$password"}
			END
			rm -rf $member
			patroni $member.yml >> $member.log 2>&1 &
			echo $! > $member.pid
			""";

	private final String password = UUID.randomUUID().toString();

	private final List<Member> members = Stream.of("member1", "member2", "member3")
		.map((name) -> new Member(name, FreePorts.next(), FreePorts.next()))
		.toList();

	private final ServerShell shell;

	private Member primary = this.members.get(0);

	private Member crashed = this.primary;

	private int databases;

	/** Starts the cluster, and waits until it has a primary and two standbys. */
	public PatroniCluster() {
		this.shell = PostgresServer
			.openShell("for member in member1 member2 member3; do " + CRASH + "; done; kill -KILL $(cat etcd.pid)");
		this.shell.run("""
				bin='%s' password=%s etcd=%s peers=http://127.0.0.1:%s
				etcd --data-dir etcd --listen-client-urls http://127.0.0.1:$etcd \\
					--advertise-client-urls http://127.0.0.1:$etcd --listen-peer-urls $peers \\
					--initial-advertise-peer-urls $peers --initial-cluster default=$peers > etcd.log 2>&1 &
				echo $! > etcd.pid
				""".formatted(PostgresServer.programs().orElseThrow(), this.password, FreePorts.next(),
				FreePorts.next()));
		this.members.forEach(this::start);
		awaitPrimary();
		awaitStandbys();
	}

	/**
	 * Returns whether PostgreSQL, Patroni and etcd are installed.
	 * @return whether a cluster can be started
	 */
	public static boolean isInstalled() {
		return PostgresServer.isInstalled() && isOnPath("patroni") && isOnPath("etcd");
	}

	private static boolean isOnPath(String program) {
		return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
			.anyMatch((directory) -> Files.isExecutable(Path.of(directory, program)));
	}

	private void start(Member member) {
		this.shell.run("member=%s port=%s api=%s%n%s".formatted(member.name(), member.port(), member.apiPort(), START));
	}

	/** Waits until Patroni has chosen a primary, for example after {@link #crash}. */
	public void awaitPrimary() {
		this.primary = await("primary", this.members);
	}

	private void awaitStandbys() {
		this.members.forEach((member) -> await(member.equals(this.primary) ? "primary" : "replica", List.of(member)));
		await("synchronous", this.members);
	}

	private Member await(String role, List<Member> candidates) {
		long begun = System.nanoTime();
		while (System.nanoTime() - begun < LIMIT.toNanos()) {
			Optional<Member> found = candidates.stream().filter((member) -> member.has(role)).findFirst();
			if (found.isPresent()) {
				return found.get();
			}
			LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
		}
		// The failing command adds the logs to the exception.
		this.shell.run("echo 'No member has the role %s.'; tail -n 30 *.log; false".formatted(role));
		throw new IllegalStateException("No member has the role " + role);
	}

	@Override
	public String createDatabase() {
		String name = "test" + ++this.databases;
		Databases.create(url("postgres"), name);
		return url(name);
	}

	private String url(String database) {
		return "jdbc:postgresql://127.0.0.1:%s/%s?user=test&password=%s".formatted(port(), database, this.password);
	}

	@Override
	public int port() {
		return this.primary.port();
	}

	/**
	 * Kills the primary together with its Patroni process, as if its machine had failed.
	 */
	@Override
	public void crash() {
		this.crashed = this.primary;
		this.shell.run("member=" + this.crashed.name() + "; " + CRASH);
	}

	/**
	 * Replaces the crashed server with a new standby, after the failover has finished.
	 */
	@Override
	public void restart() {
		awaitPrimary();
		start(this.crashed);
		awaitStandbys();
	}

	@Override
	public void pause() {
		throw new UnsupportedOperationException("A Patroni cluster cannot be paused");
	}

	@Override
	public void resume() {
		throw new UnsupportedOperationException("A Patroni cluster cannot be paused");
	}

	@Override
	public void close() {
		this.shell.close();
	}

	private record Member(String name, int port, int apiPort) {

		/** Queries the health check of Patroni that a load balancer would use. */
		boolean has(String role) {
			try {
				HttpURLConnection connection = (HttpURLConnection) URI
					.create("http://127.0.0.1:%s/%s".formatted(this.apiPort, role))
					.toURL()
					.openConnection(Proxy.NO_PROXY);
				connection.setReadTimeout(5_000);
				try {
					return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
				}
				finally {
					connection.disconnect();
				}
			}
			catch (IOException ex) {
				return false;
			}
		}

	}

}

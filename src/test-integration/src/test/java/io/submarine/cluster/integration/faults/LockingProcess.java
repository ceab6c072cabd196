package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LockingMain;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.internal.lock.TicketLocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

/** A {@link LockingMain} and its reports. */
record LockingProcess(OwnedProcess process, Path log) {

	/** The default of {@code heartbeat-timeout}. */
	static final Duration LEASE = Duration.ofSeconds(9);

	private static final Pattern REPORT = Pattern.compile(LockingMain.REPORT + "(\\S+) (\\S+) (\\S+) (\\S+) \\.");

	static LockingProcess start(ClusterProcesses cluster, List<String> prefix, String... properties) {
		String name = "locking-" + UUID.randomUUID();
		return new LockingProcess(cluster.startClient(prefix, LockingMain.class, name, properties),
				cluster.clientLog(name));
	}

	/** Creates a lock client in this JVM, with a dedicated connection and lease. */
	static TicketLocks locksHere(ClusterProcesses cluster, Duration lease) {
		String name = "locks-" + UUID.randomUUID();
		return new TicketLocks(cluster.routedClient(name), () -> name, lease, ClusterProcesses.LIMIT, (event) -> {
		});
	}

	/**
	 * Checks that no lock was held by two at once, and that tokens rose.
	 * @return the first report of each holder
	 */
	static List<Report> checkHolders(Collection<LockingProcess> processes) {
		Map<String, Report> last = new HashMap<>();
		List<Report> holders = new ArrayList<>();
		for (Report report : inOrder(processes, "held")) {
			Report before = last.put(report.name(), report);
			if (before == null || before.token() != report.token() || !before.by().equals(report.by())) {
				assertThat(report.token()).as("%s after %s", report, before)
					.isGreaterThan((before != null) ? before.token() : 0);
				holders.add(report);
			}
		}
		return holders;
	}

	static String logs(Collection<LockingProcess> processes) {
		return processes.stream().map((each) -> contentOf(each.log().toFile())).collect(Collectors.joining("\n"));
	}

	static List<Report> inOrder(Collection<LockingProcess> processes, String what) {
		return processes.stream()
			.flatMap((each) -> each.reports(what).stream())
			.sorted(Comparator.comparingLong(Report::at))
			.toList();
	}

	List<Report> reports(String what) {
		try {
			return REPORT.matcher(Files.readString(this.log))
				.results()
				.filter((found) -> found.group(1).matches(what))
				.map((found) -> new Report(this, found.group(2), Long.parseLong(found.group(3)),
						Long.parseLong(found.group(4))))
				.toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Includes the log in the failure, because a build server may not keep the file. */
	void assertAlive() {
		assertThat(this.process.isAlive())
			.withFailMessage(() -> "The process has exited with this log: " + contentOf(this.log.toFile()))
			.isTrue();
	}

	Report awaitFirst(String what, String name) {
		return await(what + " " + name).atMost(ClusterProcesses.LIMIT)
			.until(() -> reports(what).stream().filter((report) -> report.name().equals(name)).findFirst(),
					Optional::isPresent)
			.orElseThrow();
	}

	Report hold(String name) {
		this.process.send("hold " + name);
		return awaitFirst("held", name);
	}

	record Report(LockingProcess by, String name, long token, long at) {
	}

}

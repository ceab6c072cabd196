package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.CrashPoint;
import io.submarine.cluster.integration.processes.ServerFaults;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The voters change under load, and servers crash or are cut off in the middle of it. No
 * acknowledged write is lost, no read is stale, and no term has two leaders. The short
 * form has one crash; the library's own tests change lists within one process.
 */
class ChangeOfVotersTests {

	private static final int CALLS = 20;

	private static final Pattern LEADER = Pattern.compile("is led by (\\S+) in term (\\d+)");

	@RegisterExtension
	private final ClusterProcesses cluster = ClusterProcesses.withSpares(3);

	private ClusterMetadataTemplate client;

	private Workload load;

	@BeforeEach
	void startLoad() {
		this.client = this.cluster.client("client");
		this.load = new Workload().start(this.client, 2, 2);
		this.load.awaitProgress(CALLS);
	}

	@AfterEach
	void checkHistory() throws Exception {
		try {
			this.load.awaitProgress(CALLS);
		}
		finally {
			this.load.end();
		}
		this.load.check(this.client);
		Map<String, Set<String>> leaders = new HashMap<>();
		for (int server = 0; server < this.cluster.size(); server++) {
			LEADER.matcher(this.cluster.log(server))
				.results()
				.forEach(
						(line) -> leaders.computeIfAbsent(line.group(2), (term) -> new HashSet<>()).add(line.group(1)));
		}
		assertThat(leaders).isNotEmpty()
			.allSatisfy((term, servers) -> assertThat(servers).as("term " + term).hasSize(1));
	}

	@Test
	void lastStepToOneServerSurvivesItsCrash() throws IOException {
		for (CrashPoint point : FaultForm.choose(List.of(new CrashPoint(1, false, false)),
				CrashPoint.ofChangeTo(1).toList())) {
			if (!this.cluster.process(1).isAlive()) {
				changeList(0, 1, 2);
			}
			this.cluster.faults(0).haltAt(point);
			roll(0);
			restartAfterCrash(0, point);
			finishChange(0);
		}
	}

	@Test
	@LongFormOnly
	void clusterShrinksGrowsAndMovesWithoutAFailedCall() {
		changeList(0, 1, 2, 3, 4);
		changeList(0, 1, 2);
		changeList(0, 1, 2, 3, 4, 5);
		changeList(3, 4, 5);
		assertThat(this.load.failed()).isEmpty();
	}

	@Test
	@LongFormOnly
	void changeEndsByItselfWhereverTheLeaderCrashes() throws IOException {
		changeList(0, 1, 2, 3, 4);
		for (CrashPoint point : pointsOfALostDisk()) {
			int leader = this.cluster.leader();
			this.cluster.faults(leader).haltAt(point);
			loseDisk((leader + 1) % 5);
			restartAfterCrash(leader, point);
			finishChange(0, 1, 2, 3, 4);
		}
	}

	@Test
	@LongFormOnly
	void changeEndsByItselfWhereverTheLeaderIsCutOff() throws IOException {
		changeList(0, 1, 2, 3, 4);
		for (CrashPoint point : pointsOfALostDisk()) {
			int leader = this.cluster.leader();
			ServerFaults faults = this.cluster.faults(leader);
			faults.isolateAt(point);
			loseDisk((leader + 1) % 5);
			await(point.toString()).atMost(ClusterProcesses.LIMIT).until(faults::isIsolated);
			this.cluster.leaderBut(leader);
			this.load.awaitProgress(CALLS);
			faults.heal();
			finishChange(0, 1, 2, 3, 4);
		}
	}

	@Test
	@LongFormOnly
	void changeEndsByItselfWhereverTheNewServerCrashes() throws IOException {
		for (CrashPoint point : Stream.concat(Stream.of(CrashPoint.CATCHING_UP), CrashPoint.ofChangeTo(3)).toList()) {
			int added = this.cluster.follower();
			this.cluster.faults(added).haltAt(point);
			loseDisk(added);
			restartAfterCrash(added, point);
			finishChange(0, 1, 2);
		}
	}

	/** The old id is removed from five voters, and the new one added. */
	private static List<CrashPoint> pointsOfALostDisk() {
		return Stream.concat(CrashPoint.ofChangeTo(4), CrashPoint.ofChangeTo(5)).toList();
	}

	private void loseDisk(int server) throws IOException {
		this.cluster.process(server).kill();
		FileSystemUtils.deleteRecursively(this.cluster.dataDirectory(server));
		this.cluster.restart(server);
	}

	private void restartAfterCrash(int server, CrashPoint point) {
		assertThat(this.cluster.process(server).awaitEnd(ClusterProcesses.LIMIT)).as("%s", point).hasValue(1);
		this.cluster.restart(server);
	}

	private void changeList(int... list) {
		roll(list);
		finishChange(list);
	}

	/** Starts the new servers, and then restarts the others one by one. */
	private void roll(int... list) {
		List<Integer> old = running();
		this.cluster.list(list);
		IntStream.of(list).filter((server) -> !old.contains(server)).forEach(this.cluster::restart);
		for (int i = 0; i < old.size(); i++) {
			if (i > 0) {
				this.cluster.awaitServerOrClient(old.get(i - 1));
			}
			this.cluster.process(old.get(i)).kill();
			this.cluster.restart(old.get(i));
		}
	}

	private void finishChange(int... list) {
		this.cluster.awaitVoters(list);
		this.load.awaitProgress(CALLS);
		running().stream()
			.filter((server) -> IntStream.of(list).noneMatch(server::equals))
			.forEach((server) -> this.cluster.process(server).kill());
	}

	private List<Integer> running() {
		return IntStream.range(0, this.cluster.size())
			.filter((server) -> this.cluster.process(server).isAlive())
			.boxed()
			.toList();
	}

}

package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.Deployment;
import io.submarine.cluster.integration.processes.InstanceMain;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The other orderly ways in which a Deployment changes. */
@LongFormOnly
class DeploymentUpdatesTests extends DeploymentUnderLoad {

	@Test
	void tenInstancesThatStartTogetherBeginOneCluster() {
		begin(10, EPHEMERAL);
		assertThat(IntStream.rangeClosed(1, 10)
			.mapToObj((instance) -> IdentityFile
				.read(this.deployment.dataDirectory(instance).resolve(ClusterProcesses.CLUSTER))
				.dataSet())
			.distinct()).hasSize(1);
	}

	@Test
	void firstInstanceMayUseTheClusterDuringItsStart() {
		begin(1, "write-at-start=true");
		assertThat(this.client.get("started", Boolean.class)).contains(true);
	}

	@Test
	void scalingFromOneToTenAndBackLosesNothing() throws IOException {
		begin(1, EPHEMERAL);
		for (int next = 2; next <= 10; next += 3) {
			add(range(next, next + 2));
		}
		this.deployment.awaitVoters(3);
		remove(range(1, 8));
		assertThat(this.deployment.awaitVoters(2)).containsExactlyInAnyOrder(9, 10);
		remove(this.deployment.leader());
		this.deployment.awaitVoters(1);
		assertUndisturbed();
	}

	/** As without a readiness probe, with maxUnavailable of 100 %, or in a drain. */
	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3 })
	void instancesThatAllStopAtOnceWaitForTheirReplacements(int count) throws IOException {
		begin(count, EPHEMERAL);
		this.deployment.terminate(range(1, count));
		add(range(11, 10 + count));
		this.deployment.awaitEnd(range(1, count));
		this.deployment.awaitVoters(count);
		assertUndisturbed();
	}

	@Test
	void updateWithoutSurgeDisturbsNobody() throws IOException {
		begin(3, EPHEMERAL);
		for (int old = 1; old <= 3; old++) {
			remove(old);
			add(old + 3);
		}
		this.deployment.awaitVoters(3);
		assertUndisturbed();
	}

	@Test
	void standbysTakeOverFromVotersThatAllStopAtOnce() throws IOException {
		begin(5, EPHEMERAL);
		remove(this.deployment.awaitVoters(3));
		this.deployment.awaitVoters(2);
		assertUndisturbed();
	}

	@Test
	void releaseThatNeverGetsReadyGetsNoVote() throws IOException {
		begin(1, EPHEMERAL);
		this.deployment.set(EPHEMERAL, "never-ready=true");
		this.deployment.start(2);
		this.deployment.awaitWaiting(1, "will be promoted to server when its application has finished starting");
		this.deployment.delete(2);
		awaitProgress();
		assertThat(this.deployment.awaitVoters(1)).containsExactly(1);
		assertUndisturbed();
	}

	@Test
	void updateGoesOnWhileTheDnsIsStaleAndTheClusterWhileItIsDown() throws IOException {
		begin(3, EPHEMERAL);
		this.deployment.answer(List.of(1, 2, 3));
		add(4, 5);
		remove(1, 2);
		// While a voter remains, only standbys that DNS lists are promoted.
		assertThat(this.deployment.awaitVoters(1)).containsExactly(3);
		this.deployment.answer(null);
		this.deployment.awaitVoters(3);
		this.deployment.answer(List.of());
		this.deployment.start(6);
		this.deployment.awaitWaiting(6, "does not resolve");
		remove(this.deployment.leader());
		this.deployment.answer(null);
		this.deployment.awaitReady(6);
		this.deployment.awaitVoters(3);
		assertUndisturbed();
	}

	@Test
	void oneCertificateWithTheNameServesAllInstances() throws IOException {
		Path store = this.deployment.file("instances.p12");
		assertThat(OwnedProcess
			.start(List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair",
					"-keyalg", "EC", "-dname", "CN=instance", "-ext", "san=dns:" + Deployment.NAME, "-keystore",
					store.toString(), "-storepass", "password"), store.getParent(), this.deployment.file("keytool.log"))
			.awaitEnd(ClusterProcesses.LIMIT)).hasValue(0);
		List<String> properties = new ArrayList<>(List.of(EPHEMERAL, "submarine.cluster.security.mode=mtls",
				"submarine.cluster.security.ssl.bundle=cluster"));
		for (String part : List.of("keystore", "truststore")) {
			properties.add("spring.ssl.bundle.jks.cluster.%s.location=%s".formatted(part, store.toUri()));
			properties.add("spring.ssl.bundle.jks.cluster.%s.password=password".formatted(part));
		}
		this.deployment.set(properties.toArray(String[]::new));
		add(1, 2);
		add(3);
		remove(1, 2);
		this.deployment.awaitLogged(3, "is led by 127.0.1.3");
		assertThat(this.deployment.logged(InstanceMain.READY)).hasSize(3);
		assertUndisturbed();
	}

}

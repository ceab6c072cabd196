package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests that once a server knows that the cluster holds data, only an operator can
 * replace the cluster with an empty one.
 */
@Tag("server")
class EmptyBootstrapProtectionTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void wipedServersDoNotBootstrapWhileOneRemembersThatTheClusterHadData() {
		this.cluster.bootstrap("ab");
		long before = this.cluster.put("k");
		// Without a majority, there is no leader that could copy the data to server b.
		this.cluster.wipe("b");
		this.cluster.start("b", "ab");
		TestCluster.eventually().until(() -> KnownData.isRemembered(this.cluster.directory('b')));
		this.cluster.wipe("a");
		this.cluster.start("ab", "ab");

		this.cluster.awaitWaiting('a', "none of the listed servers has data, but <b> previously saw data");
		assertThatThrownBy(() -> this.cluster.start("b", "b")).isInstanceOf(ServerStartException.class);

		this.cluster.wipe("ab");
		this.cluster.bootstrap("ab");
		assertThat(this.cluster.put("k")).as("the first revision of the new cluster").isGreaterThan(before);
	}

	@Test
	void emptyServerNeedsARestoreToStartAloneIfItRemembersThatTheClusterHadData() {
		this.cluster.bootstrap("a");
		this.cluster.put("k");
		this.cluster.stop("a");
		KnownData.remember(this.cluster.directory('b'));

		assertThatThrownBy(() -> this.cluster.start("b", "b")).isInstanceOfSatisfying(ServerStartException.class,
				(ex) -> assertThat(ex.problem()).isEqualTo(Problem.DATA_KNOWN));

		this.cluster.start("b", "b", this.cluster.directory('a'));
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "k")).isTrue();
	}

	@Test
	void mostUpToDateDataDirectoryIsRestoredAfterAllServerAddressesChange() throws IOException {
		this.cluster.bootstrap("abc");
		this.cluster.stop("ac");
		this.cluster.start("c", "abc");
		this.cluster.awaitVoters("abc");
		this.cluster.put("missed-by-a");
		this.cluster.stop("bc");
		Files.move(this.cluster.directory('a'), this.cluster.directory('d'));
		assertThatThrownBy(() -> this.cluster.start("d", "def")).isInstanceOfSatisfying(ServerStartException.class,
				(ex) -> assertThat(ex.action()).contains("submarine.cluster.restore-from"));
		Path renamed = Files.move(this.cluster.directory('d'), this.cluster.file("renamed"));

		this.cluster.start("d", "def", renamed);
		this.cluster.start("e", "def", this.cluster.file("misspelt"));
		this.cluster.start("f", "def");
		this.cluster.awaitWaiting('d',
				"restoring their old data directories, but <e> is configured to restore something");
		this.cluster.start("e", "def", this.cluster.directory('b'));

		this.cluster.awaitVoters("def");
		assertThat(this.cluster.has('d', "missed-by-a")).isTrue();
	}

	@Test
	void directoryThatIsInUseOrHasNoDataIsNotRestored() {
		this.cluster.bootstrap("a");

		for (Path directory : List.of(this.cluster.directory('a'), this.cluster.directory('a').getParent())) {
			assertThatThrownBy(() -> this.cluster.start("b", "bc", directory))
				.hasMessageContaining(directory + " cannot be restored");
		}
	}

}

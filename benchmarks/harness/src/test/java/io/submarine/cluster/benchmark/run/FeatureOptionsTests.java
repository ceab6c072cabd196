package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.benchmark.run.Row.Api;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class FeatureOptionsTests {

	@Test
	void mainRowsHaveOneLineAndAreComparedWithZooKeeper() {
		FeatureOptions options = new FeatureOptions("--main");

		assertThat(options.passes()).containsExactly("server", "client");
		assertThat(options.rows).extracting((row) -> row.name)
			.containsExactly("put x1", "put x64", "get x1", "get x64", "update", "watch", "lock");
		assertThat(options.rows).allSatisfy((row) -> {
			assertThat(row.sizes).containsExactly(Rows.LINES);
			assertThat(row.apis).containsExactly(Api.BLOCKING);
			assertThat(options.rivalsOf("client", row)).containsExactly("zookeeper");
		});
	}

	@Test
	void explicitOptionsOverrideThoseOfTheMainRowsInAnyOrder() {
		FeatureOptions options = new FeatureOptions("--systems=client,jraft", "--seconds=2", "--main");

		assertThat(options.systems).containsExactly("client", "jraft");
		assertThat(options.millis).isEqualTo(2_000);
	}

	@Test
	void passHasOnlyThePeersAndBaselinesOfItsMode() {
		FeatureOptions options = new FeatureOptions("--only=session read");

		assertThat(options.passes()).containsExactly("server", "client", "database");
		assertThat(options.rivalsOf("server", options.rows.getFirst())).containsExactly("redis", "local");
		assertThat(options.rivalsOf("database", options.rows.getFirst())).containsExactly("sql", "local");
	}

	@Test
	void optionsThatMeasureNothingAreRejected() {
		for (String option : new String[] { "--rounds=0", "--only=nothing", "--systems=zookeeper",
				"--systems=server,consul", "--optimizing=0", "--other=missing" }) {
			assertThatIllegalArgumentException().as(option).isThrownBy(() -> new FeatureOptions(option));
		}
	}

	@Test
	void otherCheckoutMustUseItsOwnLibrary(@TempDir Path checkout) throws IOException {
		Path file = Files.createDirectories(checkout.resolve("benchmarks/application/target"))
			.resolve("class-path.txt");
		Files.writeString(file, "/original/submarine-cluster-core/target/classes");
		assertThatIllegalArgumentException().isThrownBy(() -> new FeatureOptions("--other=" + checkout));

		Files.writeString(file, checkout.toRealPath().resolve("submarine-cluster-core/target/classes").toString());
		assertThat(new FeatureOptions("--other=" + checkout).other).contains(checkout);
	}

}

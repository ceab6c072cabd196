package io.submarine.cluster.benchmark.run;

import java.util.List;

import io.submarine.cluster.benchmark.client.Input;
import io.submarine.cluster.benchmark.run.Row.Api;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FeatureTableTests {

	private final Row row = new Row("put").value(Input.ORDER, 5).peers("etcd", "zookeeper").inDatabaseMode("sql");

	@Test
	void comparesWithTheFastestPeerOfTheModeAndWithATenthOfTheSize() {
		String table = format(result("client", 5, 900, 20), result("client", 50, 600, 60), result("etcd", 50, 100, 10),
				result("zookeeper", 50, 300, 120), result("sql", 50, 5000, 1));
		assertThat(table).containsPattern("put +50 client .* zookeeper +2.00 +0.50 +0.50 +3.00 +3.00\n");
	}

	@Test
	void aMissingPeerHasAMessageAndNoRatio() {
		String table = format(result("database", 5, 900, 20),
				Result.without(this.row, 5, "sql", Api.PEER, false, "PostgreSQL is not installed"));
		assertThat(table).containsPattern("put +5 database +900( +[0-9.]+){5}\n")
			.containsPattern("put +5 sql +PostgreSQL is not installed\n");
	}

	private String format(Result... results) {
		return FeatureTable.format(List.of(this.row), List.of(results));
	}

	private Result result(String system, int size, double rate, double cost) {
		return new Result("put", size, system, this.row.apisOf(system).get(0), false, "", rate, 1, 1, cost, cost, 0);
	}

}

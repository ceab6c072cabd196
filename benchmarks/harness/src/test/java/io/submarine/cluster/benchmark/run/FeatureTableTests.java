package io.submarine.cluster.benchmark.run;

import java.util.List;
import java.util.stream.LongStream;

import io.submarine.cluster.benchmark.client.Input;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests {@link FeatureTable} and {@link PeerTable} with made-up turns of one second. */
class FeatureTableTests {

	private Row row = new Row("put").value(Input.ORDER, 5).peers("etcd", "zookeeper").inDatabaseMode("sql");

	@Test
	void comparesWithTheFastestPeerOfThePassAndWithATenthOfTheSize() {
		String table = format(result("client", "client", 5, 20, 900, 900, 900),
				result("client", "client", 50, 60, 600, 300, 900), result("client", "etcd", 50, 10, 100, 100, 100),
				result("client", "zookeeper", 50, 120, 300, 300, 300),
				result("server", "zookeeper", 50, 1, 5000, 5000, 5000));
		assertThat(table)
			.containsPattern("put +50 client .* zookeeper +2.00 \\(1.00 to 3.00\\) +0.50 +0.50 +3.00 +3.00\n");
	}

	@Test
	void showsTheShareOfTheCompilersAndOfTheWaitingSystems() {
		assertThat(format(result("client", "client", 5, 20, 900, 700))).containsPattern("client +800 .* 3 +7\n");
	}

	@Test
	void showsTheRoundTripsAndTheCommitsOfEachCall() {
		assertThat(format(result("database", "sql", 5, 20, 900, 700)))
			.containsPattern("sql +800 .* 3.00 +0.50 +3 +7\n");
	}

	@Test
	void comparesBothCheckoutsWithThePeerAndWithEachOther() {
		String table = format(other(result("server", "server", 5, 1, 100, 50)),
				result("server", "server", 5, 1, 300, 200), result("server", "zookeeper", 5, 1, 200, 100));
		assertThat(table).containsPattern("other server .* 0.50 \\(0.50 to 0.50\\) +1.00 +1.00\n")
			.containsPattern("5 server .* 1.75 \\(1.50 to 2.00\\) .* 3.50 \\(3.00 to 4.00\\)\n");
	}

	@Test
	void sizesThatHaveNotTakenTurnsHaveNoSpread() {
		this.row = new Row("put").counts(0, 1_000);
		assertThat(format(result("server", "server", 0, 1, 400, 400), result("server", "server", 1_000, 1, 100, 300)))
			.containsPattern("1000 server .* size 0 +0.50 +1.00 +1.00\n");
	}

	@Test
	void aMissingPeerHasAMessageAndNoRatio() {
		String table = format(result("database", "database", 5, 20, 900),
				result("database", "sql", 5, 0).withProblem("PostgreSQL is not installed"));
		assertThat(table).containsPattern("put +5 database +900( +[0-9.]+){7}\n")
			.containsPattern("put +5 sql +PostgreSQL is not installed\n");
	}

	@Test
	void tableOfOnePeerIgnoresFasterPeersAndOtherPasses() {
		String table = PeerTable.format("zookeeper",
				List.of(other(result("server", "server", 5, 1, 100, 50)), result("server", "server", 5, 1, 300, 200),
						result("server", "etcd", 5, 1, 900, 900), result("server", "zookeeper", 5, 1, 200, 100),
						other(result("client", "client", 5, 1)).withProblem("FAILED"),
						result("client", "client", 5, 1, 100, 100), result("client", "zookeeper", 5, 1, 50, 50),
						result("database", "database", 5, 1, 100, 100)));
		assertThat(table.replaceAll(" +", " ")).isEqualTo("""
				| Divided by zookeeper | other server | server | other client | client |
				|---|---|---|---|---|
				| put | 0.50 (0.50 to 0.50) | 1.75 (1.50 to 2.00) | not measured | 2.00 (2.00 to 2.00) |
				""");
	}

	private String format(Result... results) {
		return FeatureTable.format(List.of(this.row), List.of(results));
	}

	private Result result(String pass, String system, int size, long cost, long... calls) {
		return new Result("put", size, pass, system, this.row.apisOf(system).getFirst(), false, "",
				LongStream.of(calls)
					.mapToObj((count) -> new Turn(count, 1_000_000_000, 1, 1,
							new Usage(count * cost, 30_000_000, count * cost, 0), 70_000_000,
							system.equals("sql") ? new Traffic(3 * count, count / 2) : Traffic.NONE))
					.toList());
	}

	private static Result other(Result result) {
		return new Result(result.row(), result.size(), result.pass(), result.system(), result.api(), true, "",
				result.turns());
	}

}

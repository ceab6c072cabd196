package io.submarine.cluster.benchmark.run;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.benchmark.client.Input;
import io.submarine.cluster.benchmark.run.Row.Api;
import io.submarine.cluster.benchmark.run.Row.Partner;

/** The rows of the table, in the order in which each system runs them. */
final class Rows {

	/** The lines of a usual order, whose JSON has about 600 bytes. */
	static final int LINES = 5;

	private Rows() {
	}

	static List<Row> all() {
		return List.of(coordinated("cold watch x100").runs("100 watches").partner(Partner.LISTENS).cold(),
				// Backups come before the rows that leave data behind.
				new Row("backup").counts(1_000, 10_000).on("server", "database").peers("jackson"),
				new Row("restore").counts(0, 1_000, 10_000).on("server", "database"),
				serialized("value order", Input.ORDER, LINES), serialized("value set", Input.SET, 500),
				serialized("value map", Input.MAP, 50), serialized("value text", Input.TEXT, 500),
				basic("put", 1).value(Input.ORDER, LINES), basic("put", 16), basic("put", 64),
				basic("put set", 1).runs("put").value(Input.SET, 500).via(Api.BLOCKING),
				basic("get", 1).value(Input.ORDER, LINES), basic("get", 16), basic("get", 64), basic("local get", 1),
				basic("local get", 64), templates("update").value(Input.ORDER, LINES), templates("increment"),
				templates("increment x16").runs("increment").callers(16),
				templates("transaction").value(Input.ORDER, LINES), templates("list").counts(50, 500),
				templates("watch").value(Input.ORDER, LINES).partner(Partner.LISTENS),
				allInterfaces("event").value(Input.ORDER, LINES).partner(Partner.LISTENS), allInterfaces("lock"),
				allInterfaces("lock x16").runs("lock").callers(16),
				allInterfaces("contended lock").callers(4).partner(Partner.CONTENDS),
				new Row("task").value(Input.ORDER, LINES).via(Api.ANNOTATION).peers("sql"),
				new Row("task x16").runs("task").callers(16).via(Api.ANNOTATION).peers("sql"),
				new Row("task in transaction").via(Api.ANNOTATION).on("database").peers("sql"),
				new Row("event in transaction").partner(Partner.LISTENS).on("database").peers("sql"),
				new Row("workflow").via(Api.ANNOTATION).peers("sql"),
				new Row("job").via(Api.BLOCKING, Api.ANNOTATION).peers("sql").runsByItself(), session("session read"),
				session("session change"), web("cache eviction").via(Api.ANNOTATION).partner(Partner.LISTENS),
				web("topic").value(Input.ORDER, LINES).partner(Partner.LISTENS),
				web("topic x64").runs("topic").callers(64).partner(Partner.LISTENS),
				new Row("stomp").value(Input.ORDER, LINES).partner(Partner.LISTENS).peers("local"),
				web("rate limit").via(Api.BLOCKING, Api.ASYNC), new Row("health").peers("local"), beside("watches"),
				beside("entries"), beside("tasks"),
				// The cluster keeps the history and the meters of a removed job, and an
				// election never ends.
				new Row("scrape").counts(100, 1_000).peers("local"), new Row("console").counts(0, 100, 1_000),
				beside("jobs"), coordinated("election"),
				// The further instances keep running.
				instances(3), instances(10));
	}

	/** Returns the rows that show the speed of the path that all calls share. */
	static List<Row> mainRows() {
		return plain("(put|get) x(1|64)|update|watch|lock");
	}

	/** Returns the rows that matter most to an application in database mode. */
	static List<Row> databaseRows() {
		return plain("put x(1|16)|get x1|update|event|(contended )?lock|task|.* in transaction|workflow|job|session .*"
				+ "|rate limit|put on \\d+");
	}

	private static List<Row> plain(String names) {
		return all().stream().filter((row) -> row.name.matches(names)).map(Row::plain).toList();
	}

	private static Row instances(int count) {
		return new Row("put on " + count).runs("put").writers(count, Duration.ofMillis(4)).peers("sql");
	}

	private static Row serialized(String name, Input input, int size) {
		return new Row(name).runs("serialize").value(input, size).on("serializer").peers("jackson");
	}

	private static Row coordinated(String name) {
		return new Row(name).peers("etcd", "zookeeper").inDatabaseMode("sql");
	}

	private static Row templates(String name) {
		return coordinated(name).via(Api.BLOCKING, Api.ASYNC);
	}

	private static Row allInterfaces(String name) {
		return coordinated(name).via(Api.BLOCKING, Api.ASYNC, Api.ANNOTATION);
	}

	private static Row basic(String name, int callers) {
		return templates(name + " x" + callers).runs(name)
			.callers(callers)
			.peers("jraft", "etcd", "zookeeper")
			.inDatabaseMode("sql");
	}

	private static Row web(String name) {
		return new Row(name).peers("redis").inDatabaseMode("sql");
	}

	/** Tomcat's own sessions show what the request costs without a store. */
	private static Row session(String name) {
		return web(name).value(Input.ORDER, LINES).on("server", "client", "database", "local");
	}

	private static Row beside(String unrelated) {
		return new Row("put beside " + unrelated).counts(0, 1_000, 10_000);
	}

}

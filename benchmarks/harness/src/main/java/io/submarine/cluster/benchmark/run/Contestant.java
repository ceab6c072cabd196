package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.run.Row.Api;
import io.submarine.cluster.benchmark.run.Row.Partner;
import org.jspecify.annotations.Nullable;

/**
 * A running system that takes turns with others. Its processes hold the data and the
 * listeners of one line at a time, which is called a <em>trial</em>. A trial lasts across
 * turns until another line of the same system needs the processes.
 */
final class Contestant implements AutoCloseable {

	private static final Duration COLD_INTERVAL = Duration.ofMillis(50);

	private static final long STORE_WARM_UP_MILLIS = 1_500;

	private final String pass;

	private final String system;

	private final boolean other;

	private final long seed;

	private final Deployment deployment;

	/** The processes that have been asked to prepare the current trial. */
	private final List<Child> prepared = new ArrayList<>();

	private @Nullable Line current;

	private String problem = "";

	private int trials;

	private boolean warm;

	private Contestant(String pass, String system, boolean other, FeatureOptions options) throws IOException {
		this.pass = pass;
		this.system = system;
		this.other = other;
		this.seed = options.seed;
		this.deployment = new Deployment(options.folder.resolve(pass).resolve(other ? "other" : system), options,
				options.other.filter((checkout) -> other));
	}

	/**
	 * Starts a system. If that is impossible, all of its lines name the reason.
	 * @param other whether to use the library of the other checkout
	 */
	static Contestant start(String pass, String system, boolean other, FeatureOptions options) throws IOException {
		Contestant contestant = new Contestant(pass, system, other, options);
		contestant.problem = Deployment.missingProgram(system)
			.map("Not measured, because %s is not installed"::formatted)
			.orElseGet(contestant::launch);
		return contestant;
	}

	private String launch() {
		System.err.println("Starting " + (this.other ? "other " : "") + this.system);
		try {
			this.deployment.start(this.system);
			return "";
		}
		catch (IOException | SQLException | RuntimeException ex) {
			this.deployment.close();
			return Line.problem(ex);
		}
	}

	String system() {
		return this.system;
	}

	boolean isOurs() {
		return this.system.equals(this.pass);
	}

	Line line(Row row, int size, Api api) {
		return new Line(row, this,
				new Result(row.name, size, this.pass, this.system, api, this.other, this.problem, List.of()));
	}

	/** Compiles the code for reads and writes, which most rows share, unless done. */
	void warmUpStore() {
		for (Row row : Rows.all()) {
			if (!this.warm && this.problem.isEmpty() && row.name.matches("(put|get) x(1|16)")
					&& !row.apisOf(this.system).isEmpty()) {
				Line line = line(row, Rows.LINES, Api.BLOCKING);
				var _ = line.run(STORE_WARM_UP_MILLIS, List.of());
				endTrial();
				this.problem = line.result().problem();
			}
		}
		this.warm = true;
	}

	/** Puts the load of a line on this system, while the other systems wait. */
	Turn run(Line line, long millis, List<Contestant> waiting) throws IOException {
		if (line != this.current) {
			beginTrial(line);
		}
		List<ProcessHandle> idle = waiting.stream().flatMap((each) -> each.deployment.handles().stream()).toList();
		Usage before = this.deployment.usage();
		long idleBefore = Usage.totalCpuNanos(idle);
		Traffic trafficBefore = this.deployment.traffic();
		List<Message> slices = call(line.row(), millis);
		Traffic traffic = this.deployment.traffic().minus(trafficBefore);
		long idleNanos = Math.max(Usage.totalCpuNanos(idle) - idleBefore, 0);
		Usage used = this.deployment.usage().minus(before);
		if (!this.deployment.callsFollowers()) {
			throw new IllegalStateException("The caller or its partner no longer uses a follower");
		}
		return new Turn(slices.stream().mapToLong((slice) -> slice.number("count")).sum(),
				slices.stream().mapToLong((slice) -> slice.number("nanos")).max().orElseThrow(),
				slices.getFirst().decimal("median"), slices.getFirst().decimal("tail"), used, idleNanos, traffic);
	}

	private void beginTrial(Line line) throws IOException {
		endTrial();
		// The start of another system can have starved these servers, and caused an
		// election.
		if (!this.deployment.callsFollowers()) {
			this.deployment.settle();
		}
		this.current = line;
		Row row = line.row();
		Optional<Child> partner = this.deployment.partner().filter((process) -> row.partner != Partner.IDLE);
		Message prepare = Message.of("prepare")
			.with("workload", row.workload + line.result().api().suffix)
			.with("name", "trial" + this.trials++)
			.with("seed", this.seed)
			.with("input", row.input)
			.with("size", line.result().size())
			.with("value-size", row.sizesValue ? line.result().size() : Rows.LINES)
			.with("callers", row.callers)
			.with("folder", this.deployment.folder());
		this.prepared.add(this.deployment.caller());
		String port = ask(this.deployment.caller(), prepare.with("listens", partner.isEmpty())).text("port");
		partner.ifPresent(this.prepared::add);
		partner.ifPresent((process) -> ask(process, prepare.with("listens", true).with("port", port)));
		for (Child writer : (row.writers > 1) ? this.deployment.instances(row.writers).subList(1, row.writers)
				: List.<Child>of()) {
			this.prepared.add(writer);
			ask(writer, prepare.with("name", "trial" + this.trials++).with("listens", false));
		}
		this.deployment.delayFlushes(row.flush);
		// The first call creates the keys, or waits for a subscription.
		call(row, 0);
	}

	/** Runs the final checks of the current trial. A failed check fails its line. */
	void endTrial() {
		Line line = this.current;
		if (line == null) {
			return;
		}
		try {
			ask(this.prepared, Message.of("end"));
		}
		catch (RuntimeException ex) {
			line.fail(ex);
		}
		this.prepared.clear();
		this.current = null;
	}

	private List<Message> call(Row row, long millis) {
		return ask(
				(row.partner == Partner.CONTENDS || row.writers > 1) ? this.prepared
						: List.of(this.deployment.caller()),
				Message.of("run").with("millis", millis).with("interval", row.cold ? COLD_INTERVAL.toMillis() : 0));
	}

	/**
	 * Sends a request to several processes at the same time, and waits for all of them.
	 */
	private static List<Message> ask(List<Child> processes, Message request) {
		List<CompletableFuture<Message>> answers = processes.stream()
			.map((process) -> CompletableFuture.supplyAsync(() -> ask(process, request),
					(task) -> new Thread(task).start()))
			.toList();
		CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)).join();
		return answers.stream().map(CompletableFuture::join).toList();
	}

	private static Message ask(Child process, Message request) {
		return ClientProgram.checked(process.ask(request, Deployment.LIMIT));
	}

	@Override
	public void close() {
		this.deployment.close();
	}

}

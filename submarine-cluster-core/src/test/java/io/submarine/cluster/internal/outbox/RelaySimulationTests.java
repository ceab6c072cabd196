package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Runs three relays under random faults, with the selected {@link Seeds}. A relay can
 * pause around each statement and each command, while everything else goes on.
 */
class RelaySimulationTests {

	@Test
	void eachCommittedRowIsAppliedOnceAndInOrder() {
		Seeds.forEach(Seeds.count(300) / 5 + 1, (seed) -> assertThatNoException().isThrownBy(new Run(seed)::run));
	}

	private static final class Run {

		private final SplittableRandom random;

		private final RelayWorld world;

		private final List<RelaySteps> relays = new ArrayList<>();

		private final Set<RelaySteps> paused = new HashSet<>();

		private final List<List<Row>> transactions = new ArrayList<>();

		private final List<Command> delayed = new ArrayList<>();

		private final List<CompletableFuture<Boolean>> barriers = new ArrayList<>();

		private int generations;

		private int actions = 400;

		Run(long seed) {
			this.random = new SplittableRandom(seed);
			this.world = new RelayWorld(seed, this.random.nextBoolean() ? 1_200 : 1 << 20);
			this.generations = chance(4) ? 3 : 0;
			for (int i = 0; i < 3; i++) {
				this.relays.add(this.world.newRelay());
			}
			this.world.network = this::deliver;
			this.world.table.confirmsDeletion = () -> !faulty(5);
			this.world.table.aroundStatement = () -> {
				pause();
				if (faulty(40)) {
					throw new SQLException("The connection was lost");
				}
			};
		}

		void run() throws SQLException {
			while (this.actions > 0) {
				act();
			}
			for (int i = 0; i < 200 && !this.world.table.rows.isEmpty(); i++) {
				finishTasks();
				this.world.run(this.relays.getFirst(), true, Duration.ofSeconds(6));
			}
			assertThat(this.world.table.rows).isEmpty();
			assertThat(this.world.applied).isEqualTo(this.world.committed).isNotEmpty();
			assertThat(this.barriers).as("barriers that ended too early").allMatch((each) -> each.getNow(true));
		}

		private boolean chance(int oneIn) {
			return this.random.nextInt(oneIn) == 0;
		}

		private boolean faulty(int oneIn) {
			return this.actions > 0 && chance(oneIn);
		}

		private void pause() {
			for (int i = faulty(4) ? this.random.nextInt(12) : 0; i > 0; i--) {
				act();
			}
		}

		private CompletableFuture<Reply> deliver(Command command) {
			pause();
			if (faulty(8)) {
				this.delayed.add(command);
				return CompletableFuture.failedFuture(new OutcomeUnknownException("timeout", null, null));
			}
			Reply reply = this.world.confirm(this.world.apply(command));
			pause();
			return CompletableFuture.completedFuture(reply);
		}

		private void act() {
			this.actions--;
			int instance = this.random.nextInt(this.relays.size());
			RelaySteps relay = this.relays.get(instance);
			switch (this.random.nextInt(20)) {
				case 0, 1, 2, 3 -> insert();
				case 4, 5, 6 -> complete(relay);
				case 7, 8 -> barrier(relay);
				case 9 -> this.world.time.advance(Duration.ofMillis(this.random.nextInt(3_000)));
				case 10 -> {
					if (!this.delayed.isEmpty()) {
						this.world.apply(this.delayed.remove(this.random.nextInt(this.delayed.size())));
					}
				}
				case 11 -> {
					switch (this.random.nextInt(4)) {
						case 0 -> this.world.failOver();
						case 1 -> this.relays.set(instance, this.world.newRelay());
						case 2 -> finishTasks();
						default -> {
							for (; this.generations > 0 && !chance(3); this.generations--) {
								this.world.nextGeneration();
							}
						}
					}
				}
				default -> step(relay);
			}
		}

		private void finishTasks() {
			List.of("mail", "invoice").forEach(this.world::finishTasks);
		}

		private TaskEdit edit() {
			Action action = chance(3) ? Action.CANCEL : Action.PUT;
			return RelayWorld.edit(action, chance(2) ? "mail" : "invoice", "" + this.random.nextInt(5),
					(action == Action.PUT && chance(2)) ? "group" + this.random.nextInt(2) : "", 100);
		}

		private void insert() {
			if (this.transactions.isEmpty() || chance(2)) {
				this.transactions.add(new ArrayList<>());
			}
			List<Row> rows = this.transactions.get(this.random.nextInt(this.transactions.size()));
			TaskEdit edit = chance(3) ? null : edit();
			for (int i = chance(150) ? Pass.LIMIT : 1; i > 0; i--) {
				rows.add((edit != null) ? this.world.insert(edit) : this.world.insertEvent());
			}
		}

		/** The relay also hears of rows that a savepoint has rolled back. */
		private void complete(RelaySteps relay) {
			if (!this.transactions.isEmpty()) {
				List<Row> rows = this.transactions.remove(this.random.nextInt(this.transactions.size()));
				rows.stream().filter((row) -> !chance(8)).forEach(this.world::commit);
				for (Row row : chance(5) ? List.<Row>of() : rows) {
					var _ = relay.requests.add(new Request(List.of(row), false));
				}
			}
		}

		private void barrier(RelaySteps relay) {
			Row keys = this.world.keys.of(edit());
			List<Long> earlier = this.world.committedBefore(keys);
			this.barriers.add(relay.requests.add(new Request(List.of(keys), true))
				.handle((done, refusal) -> refusal != null || this.world.applied.containsAll(earlier)));
		}

		private void step(RelaySteps relay) {
			if (this.paused.add(relay)) {
				try {
					relay.step(true);
				}
				catch (SQLException | OutcomeUnknownException ex) {
					// The relay's thread would repeat the step later.
				}
				this.paused.remove(relay);
			}
		}

	}

}

package io.submarine.cluster.internal.server.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.conf.Configuration;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.server.raft.RaftModel.Bounds;
import io.submarine.cluster.internal.server.raft.RaftModel.Property;
import io.submarine.cluster.internal.server.raft.RaftModel.State;
import io.submarine.cluster.internal.server.raft.VoteRules.Leader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

/**
 * Visits every state of {@link RaftModel} within small bounds, and checks that the
 * library's rules keep the properties of Raft in each of them. A failure shows the
 * shortest sequence of steps that violates a property.
 */
@Tag("simulation")
class RaftSearchTests {

	private static final Bounds ONE_VOTER = new Bounds(3, 1, 2, 1, 1);

	private static final Bounds TWO_VOTERS = new Bounds(3, 2, 3, 1, 0);

	private static final Bounds TWO_SERVERS = new Bounds(2, 2, 4, 2, 1);

	private static final Bounds THREE_VOTERS = new Bounds(3, 3, 2, 1, 1);

	private static final Bounds TWO_CHANGES = new Bounds(3, 3, 2, 2, 0);

	private static final Bounds THREE_TERMS = new Bounds(3, 3, 3, 1, 0);

	private static final Bounds FOUR_SERVERS = new Bounds(4, 3, 2, 1, 0);

	private static final Bounds FOUR_TO_THREE = new Bounds(4, 4, 2, 1, 0, 3);

	private static final Bounds FIVE_VOTERS = new Bounds(5, 5, 2, 0, 0);

	/** These models have almost six million states in total. */
	private static final List<Bounds> NIGHTLY = List.of(new Bounds(3, 2, 3, 1, 1), new Bounds(3, 3, 3, 1, 1),
			new Bounds(3, 3, 3, 2, 0), new Bounds(3, 1, 3, 1, 2), new Bounds(4, 3, 3, 1, 0), new Bounds(4, 4, 2, 1, 0));

	static Stream<Bounds> rulesKeepAllPropertiesInEveryState() {
		Stream<Bounds> regular = Stream.of(ONE_VOTER, TWO_VOTERS, TWO_SERVERS, THREE_VOTERS, TWO_CHANGES, THREE_TERMS,
				FOUR_SERVERS, FOUR_TO_THREE, FIVE_VOTERS);
		return Boolean.getBoolean("search.long") ? Stream.concat(regular, NIGHTLY.stream()) : regular;
	}

	@ParameterizedTest
	@MethodSource
	void rulesKeepAllPropertiesInEveryState(Bounds bounds) {
		assertThat(search(bounds, new ModelRules(), List.of(Property.values()))).isEmpty();
	}

	/**
	 * Uses the bounds of the test above, so that test would detect each of these faults.
	 */
	@ParameterizedTest
	@MethodSource({ "weakenedVotes", "weakenedPreVotes", "weakenedReads", "weakenedClaims", "weakenedConfirmations",
			"otherWeakenedRules" })
	void weakenedRuleViolatesAProperty(Bounds bounds, Property property, ModelRules rules) {
		Optional<String> violation = search(bounds, rules, List.of(property));
		assertThat(violation).isPresent();
		System.out.println(violation.get());
	}

	static Stream<Arguments> weakenedVotes() {
		return Stream.of(argumentSet("a removed server compares whole logs", TWO_VOTERS, Property.ELECTABILITY,
				new ModelRules() {
					@Override
					boolean grantsVote(int voter, LogSummary own, ModelLog candidateLog) {
						return candidateLog.lastId().compareTo(own.lastId()) >= 0;
					}
				}), argumentSet("a removed server accepts any log", THREE_VOTERS, Property.LEADER_COMPLETENESS,
						new ModelRules() {
							@Override
							boolean grantsVote(int voter, LogSummary own, ModelLog candidateLog) {
								return super.grantsVote(voter, own, candidateLog)
										|| (!own.previous().isStable() && !own.newest().contains(ModelLog.id(voter)));
							}
						}),
				argumentSet("a remaining voter also accepts a shorter log", THREE_VOTERS, Property.LEADER_COMPLETENESS,
						new ModelRules() {
							@Override
							boolean grantsVote(int voter, LogSummary own, ModelLog candidateLog) {
								// The last server is in no configuration of the model.
								return super.grantsVote(4, own, candidateLog);
							}
						}));
	}

	static Stream<Arguments> weakenedPreVotes() {
		return Stream
			.of(argumentSet("an unknown candidate is rejected", ONE_VOTER, Property.ELECTABILITY, new ModelRules() {
				@Override
				boolean grantsPreVote(int voter, LogSummary own, int term, Leader leader, int candidate,
						ModelLog candidateLog) {
					return own.newest().contains(ModelLog.id(candidate))
							&& super.grantsPreVote(voter, own, term, leader, candidate, candidateLog);
				}
			}), argumentSet("a leader grants a pre-vote", THREE_VOTERS, Property.LEADER_STABILITY,
					preVotesIgnore(Leader.SELF)),
					argumentSet("a follower with a leader grants a pre-vote", THREE_VOTERS, Property.LEADER_STABILITY,
							preVotesIgnore(Leader.FOLLOWED)));
	}

	private static ModelRules preVotesIgnore(Leader ignored) {
		return new ModelRules() {
			@Override
			boolean grantsPreVote(int voter, LogSummary own, int term, Leader leader, int candidate,
					ModelLog candidateLog) {
				return super.grantsPreVote(voter, own, term, (leader == ignored) ? Leader.NONE : leader, candidate,
						candidateLog);
			}
		};
	}

	static Stream<Arguments> weakenedReads() {
		return Stream.of(
				argumentSet("a removed leader confirms reads", THREE_VOTERS, Property.LINEARIZABLE_READS,
						readsAlsoIf((leader, log, commitIndex) -> commitIndex >= log.configuration.length)),
				argumentSet("an only voter confirms reads before its first commit", ONE_VOTER,
						Property.LINEARIZABLE_READS,
						readsAlsoIf((leader, log, commitIndex) -> log.voters == (1 << leader) && log.oldVoters == 0)),
				argumentSet("a leader confirms reads while it replaces one of three voters", FOUR_SERVERS,
						Property.LINEARIZABLE_READS,
						readsAlsoIf((leader, log, commitIndex) -> ModelLog.contains(log.voters, leader)
								&& Integer.bitCount(log.voters) == 3 && Integer.bitCount(log.oldVoters) == 3)),
				argumentSet("a leader acts alone while it removes the other voters", THREE_VOTERS,
						Property.LINEARIZABLE_READS, new ModelRules() {
							@Override
							boolean leadsAlone(int leader, ModelLog log, int commitIndex) {
								return log.voters == (1 << leader) && commitIndex > 0;
							}
						}));
	}

	private static ModelRules readsAlsoIf(ReadCondition condition) {
		return new ModelRules() {
			@Override
			boolean canConfirmReads(int leader, ModelLog log, int commitIndex) {
				return super.canConfirmReads(leader, log, commitIndex) || condition.test(leader, log, commitIndex);
			}
		};
	}

	/** Two of four voters also prevent an election, so the first case needs five. */
	static Stream<Arguments> weakenedClaims() {
		Property property = Property.LINEARIZABLE_SHORT_READS;
		return Stream.of(
				argumentSet("one follower suffices among five voters", FIVE_VOTERS, property,
						oneFollowerAlsoIf((leader, log, commitIndex) -> commitIndex >= log.configuration.length)),
				argumentSet("one follower suffices before the leader's first commit", THREE_VOTERS, property,
						oneFollowerAlsoIf((leader, log, commitIndex) -> log.voters == ModelLog.setOf("abc")
								&& log.oldVoters == 0)),
				argumentSet("one follower suffices while a voter is being replaced", FOUR_SERVERS, property,
						oneFollowerAlsoIf((leader, log, commitIndex) -> Integer.bitCount(log.voters) == 3
								&& ModelLog.contains(log.voters, leader) && commitIndex > 0)),
				argumentSet("one follower suffices for a removed leader", FOUR_TO_THREE, property,
						oneFollowerAlsoIf((leader, log, commitIndex) -> Integer.bitCount(log.voters) == 3
								&& log.oldVoters == 0 && commitIndex >= log.configuration.length)));
	}

	private static ModelRules oneFollowerAlsoIf(ReadCondition condition) {
		return new ModelRules() {
			@Override
			boolean needsOneFollower(int leader, ModelLog log, int commitIndex) {
				return super.needsOneFollower(leader, log, commitIndex) || condition.test(leader, log, commitIndex);
			}
		};
	}

	static Stream<Arguments> weakenedConfirmations() {
		ModelRules ignoresTheTerm = new ModelRules() {
			@Override
			boolean isConfirmed(LeaderClaim claim, int server, int term) {
				return super.isConfirmed(claim, server, Math.min(term, (int) claim.getTerm()));
			}
		};
		ModelRules reusesAResponse = new ModelRules() {
			@Override
			int lowestStatedTerm(int termAtStartOfRead) {
				return termAtStartOfRead - 1;
			}
		};
		Property property = Property.LINEARIZABLE_SHORT_READS;
		return Stream.of(argumentSet("a follower in a later term confirms", THREE_VOTERS, property, ignoresTheTerm),
				argumentSet("a term from before the read confirms", THREE_VOTERS, property, reusesAResponse),
				argumentSet("the leader confirms its own claim", THREE_VOTERS, property, alsoConfirmedBy('a')),
				argumentSet("a server that is not yet a voter confirms", FOUR_SERVERS, property, alsoConfirmedBy('d')),
				argumentSet("a server that is no longer a voter confirms", FOUR_TO_THREE, property,
						alsoConfirmedBy('d')));
	}

	private static ModelRules alsoConfirmedBy(char server) {
		return new ModelRules() {
			@Override
			LeaderClaim claim(int leader, int term, ModelLog log, int commitIndex) {
				return super.claim(leader, term, log, commitIndex).toBuilder()
					.addFollowers(ModelLog.id(server).toString())
					.build();
			}
		};
	}

	static Stream<Arguments> otherWeakenedRules() {
		ModelRules keepsItsTerm = new ModelRules() {
			@Override
			boolean needsNewTermAfterQuorumLoss(ModelLog log) {
				return false;
			}
		};
		ModelRules trustsItsLog = new ModelRules() {
			@Override
			Configuration configurationAtStartup(ModelLog log) {
				return log.summary.newest().getConf();
			}
		};
		ModelRules leavesJointConfiguration = new ModelRules() {
			@Override
			ModelLog withFirstEntryOfTerm(ModelLog log, int term) {
				return log.withConfiguration(term, log.voters, 0);
			}
		};
		ModelRules keepsItsId = new ModelRules() {
			@Override
			boolean keepsIdWithoutDisk() {
				return true;
			}
		};
		ModelRules commitsAnyLog = new ModelRules() {
			@Override
			int committedPrefix(ModelLog log, int term, int commitIndex) {
				return super.committedPrefix(log, log.term, commitIndex);
			}
		};
		return Stream.of(
				argumentSet("a commit notice applies to a log of another term", THREE_VOTERS,
						Property.SAFE_COMMIT_NOTICES, commitsAnyLog),
				argumentSet("a former only voter keeps its term", ONE_VOTER, Property.ELECTABILITY, keepsItsTerm),
				argumentSet("a starting server trusts a log with one voter", THREE_VOTERS,
						Property.STATE_MACHINE_SAFETY, trustsItsLog),
				argumentSet("a new leader leaves the joint configuration immediately", THREE_TERMS,
						Property.LEADER_COMPLETENESS, leavesJointConfiguration),
				argumentSet("a server that keeps its ID forgets a log entry", THREE_VOTERS,
						Property.LEADER_COMPLETENESS, keepsItsId),
				argumentSet("a server that keeps its ID forgets its vote", THREE_VOTERS, Property.ELECTION_SAFETY,
						keepsItsId));
	}

	/**
	 * Searches breadth first, and describes the first violation. States are compared in
	 * full, so no hash collision can hide a state.
	 */
	private static Optional<String> search(Bounds bounds, ModelRules rules, List<Property> properties) {
		RaftModel model = new RaftModel(bounds, rules);
		State initial = model.initial();
		Map<State, Step> visited = new HashMap<>(Map.of(initial, new Step(initial, 0, "is the first leader")));
		Queue<State> open = new ArrayDeque<>(List.of(initial));
		while (!open.isEmpty()) {
			State state = open.remove();
			for (Property property : properties) {
				if (!model.satisfies(state, property)) {
					return Optional.of(property + " is violated after these steps:\n" + stepsTo(state, visited));
				}
			}
			model.forEachStep(state, (server, action, next) -> {
				if (visited.putIfAbsent(next, new Step(state, server, action)) == null) {
					open.add(next);
				}
			});
		}
		System.out.println("Visited all " + visited.size() + " states of " + bounds + ".");
		return Optional.empty();
	}

	private static String stepsTo(State last, Map<State, Step> visited) {
		Deque<String> lines = new ArrayDeque<>();
		for (State state = last;; state = visited.get(state).previous()) {
			Step step = visited.get(state);
			lines.push("%s %s: %s, committed [%s]".formatted(ModelLog.names(1 << step.server()), step.action(),
					state.servers(), state.history().committed()));
			if (step.previous().equals(state)) {
				return String.join("\n", lines);
			}
		}
	}

	private record Step(State previous, int server, String action) {
	}

	private interface ReadCondition {

		boolean test(int leader, ModelLog log, int commitIndex);

	}

}

package io.submarine.cluster.internal.server.voters;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ServerReportsTests {

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final ServerAddress OTHER = new ServerAddress("b", 1);

	private static final long STORE = 100;

	private final AtomicInteger news = new AtomicInteger();

	private final long created = System.nanoTime();

	/** The report that the server at each address responds with. */
	private final Map<ServerAddress, ServerReport> answers = new HashMap<>();

	private final ServerReports reports = new ServerReports(SELF,
			new DiskMonitor(Path.of("data"), 0, () -> 0, (path) -> Long.MAX_VALUE), STORE,
			() -> ServerReport.newBuilder().addListed(OTHER.toString()).build(), (server, own, answer) -> {
				if (this.answers.containsKey(server)) {
					answer.accept(this.answers.get(server));
				}
			}, Clock.SYSTEM);

	private static ServerReport report(ServerAddress server, long store) {
		return ServerReport.newBuilder()
			.setAddress(server.toString())
			.setStoreBytes(store)
			.setHasData(true)
			.setHasVote(true)
			.build();
	}

	private long minimum(long present) {
		return this.reports.minimum(List.of(OTHER), ServerReport::getStoreBytes, present);
	}

	/** A server that does not respond may be running an older release. */
	@Test
	void clusterWideLimitRisesOnlyAfterAllServersHaveReportedTheirOwnLimits() {
		assertThat(minimum(50)).isEqualTo(50);
		this.answers.put(OTHER, report(OTHER, 70));
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(minimum(50)).isEqualTo(70);
		assertThat(this.reports.since(this.created)).containsOnlyKeys(SELF, OTHER);
		assertThat(this.reports.since(System.nanoTime())).containsOnlyKeys(SELF);
	}

	@Test
	void committedIndexComesOnlyFromServersOfTheSameDataSet() {
		this.answers.put(OTHER, report(OTHER, 1).toBuilder().setDataSet(7).setDurableIndex(42).build());
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(this.reports.committedIndex(7)).isEqualTo(42);
		assertThat(this.reports.committedIndex(8)).isZero();
	}

	@Test
	void limitReportedByANonVoterDoesNotLowerTheClusterWideLimit() {
		this.answers.put(OTHER, report(OTHER, 1).toBuilder().setHasVote(false).build());
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(minimum(50)).isEqualTo(50);
	}

	@Test
	void peerStatusIsIgnoredIfItNamesADifferentAddressThanTheOneQueried() {
		this.answers.put(OTHER, report(SELF, 70));
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(this.reports.since(this.created)).containsOnlyKeys(SELF);
	}

	@Test
	void emptyStatusResponseFromAStartingServerIsIgnored() {
		this.answers.put(OTHER, ServerReport.getDefaultInstance());
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(this.reports.since(this.created)).containsOnlyKeys(SELF);
		assertThat(this.reports.configurationHints()).isEmpty();
	}

	@Test
	void peerIsFlaggedAsMissingFromTheServerListOnlyIfItIsAVoter() {
		this.reports.answer(report(OTHER, 1));
		this.reports.answer(report(new ServerAddress("removed", 1), 1).toBuilder().setHasVote(false).build());
		assertThat(this.reports.unlistedCaller()).isNull();
		assertThat(this.reports.answer(report(new ServerAddress("c", 1), 1)).getAddress()).isEqualTo(SELF.toString());
		assertThat(this.reports.unlistedCaller()).isEqualTo("c:1");
	}

	@Test
	void voterRejectedForItsCertificateIsFlaggedAsMissingFromTheServerList() {
		this.reports.answerRejected(false);
		assertThat(this.reports.unlistedCaller()).isNull();
		this.reports.answerRejected(true);
		assertThat(this.reports.unlistedCaller()).isNotNull();
	}

	@Test
	void statusPushedByAPeerIsStoredOnlyAfterAQueryToThatPeerConfirmsIt() {
		ServerReport joined = report(OTHER, 1).toBuilder().setDataSet(7).build();
		this.answers.put(OTHER, report(OTHER, 1));
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		this.reports.answer(joined);
		assertThat(this.reports.isNews(OTHER, joined)).isTrue();
		assertThat(this.reports.since(this.created).get(OTHER).getDataSet()).isZero();
		this.answers.put(OTHER, joined);
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		this.reports.ask(List.of(OTHER), this.news::incrementAndGet);
		assertThat(this.news).hasValue(2);
	}

}

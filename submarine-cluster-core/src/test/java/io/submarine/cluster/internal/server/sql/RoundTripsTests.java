package io.submarine.cluster.internal.server.sql;

import java.time.Duration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which statements a write needs, on a database that reports appended rows. */
class RoundTripsTests extends LogTestSupport {

	private final LogInstance first = start("a");

	private final LogInstance second = start("b");

	@BeforeEach
	void openSessions() {
		this.first.store.reportRows();
		await(this.first.put("session"));
		await(this.second.put("session"));
		advance(1);
		await(this.first.read("session"));
	}

	@Test
	void writeNeedsNoPoll() {
		long polls = this.first.store.polls();
		await(this.first.put("k"));
		assertThat(this.first.has("k")).isTrue();
		assertThat(this.first.store.polls()).isEqualTo(polls);
	}

	@Test
	void writeIsAppliedAfterTheRowOfAnotherInstance() {
		await(this.second.entries.increment("n", 1));
		assertThat(this.first.has("n")).isFalse();
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(2);
	}

	@Test
	void pollOfAFormerPrimaryCausesNeitherAnOldReadNorAReload() {
		this.first.store.pollFormerPrimary();
		await(this.first.put("own"));
		await(this.second.put("other"));
		assertThat(await(this.first.read("other"))).isTrue();
		assertThat(this.first.server.restarts()).isZero();
	}

	@Test
	void writeAfterAPauseIsAnnouncedAtOnce() {
		for (int i = 0; i < 3; i++) {
			this.time.advance(Duration.ofMillis(3));
			long before = this.first.store.announcements();
			await(this.first.put("k" + i));
			advance(0);
			assertThat(this.first.store.announcements()).isEqualTo(before + 1);
		}
	}

	@Test
	void furtherWritesShareANotificationThatFollowsWithinTwoMilliseconds() {
		await(this.first.put("k"));
		advance(0);
		long before = this.first.store.announcements();
		for (int i = 0; i < 5; i++) {
			await(this.first.put("k" + i));
		}
		this.time.advance(Duration.ofMillis(2));
		assertThat(this.first.store.announcements()).isEqualTo(before + 1);
	}

	@Test
	void eachNotificationCausesAPollAtOnceInASmallCluster() {
		for (String key : new String[] { "k1", "k2" }) {
			await(this.first.put(key));
			this.second.store.deliverNotification();
			advance(0);
			assertThat(this.second.has(key)).isTrue();
		}
	}

}

package io.submarine.cluster.internal.state;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Reply;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class SessionResultsTests {

	/**
	 * Sessions must be immutable, because a rejected command discards its changes and a
	 * snapshot reads an earlier state.
	 */
	@Test
	void cachingAndAcknowledgingResultsDoesNotModifyEarlierSessionVersions() {
		Random random = new Random(1);
		List<Version> versions = new ArrayList<>(List.of(new Version(Session.NEW, TreePMap.empty())));
		for (int step = 0; step < 3_000; step++) {
			int back = (random.nextInt(10) == 0) ? random.nextInt(Math.min(4, versions.size())) : 0;
			versions.add(versions.get(versions.size() - 1 - back).next(random));
		}
		versions.forEach(Version::check);
		assertThat(versions).anyMatch((version) -> version.session().size() > 20);
	}

	@Test
	void largeCachedResultCanBeGarbageCollectedOnceAcknowledged() {
		Session session = Session.NEW.remember(1, reply(10)).remember(2, reply(10_000)).remember(3, reply(10));
		session = session.remember(4, reply(10)).remember(5, reply(10));
		WeakReference<Reply> large = new WeakReference<>(session.reply(2));
		session = session.acknowledge(3);
		await().until(() -> {
			System.gc();
			return large.get() == null;
		});
		assertThat(session.size()).isEqualTo(3);
	}

	private static Reply reply(int bytes) {
		return Reply.newBuilder().setFailure(Failure.newBuilder().setSubject("x".repeat(bytes))).build();
	}

	private record Version(Session session, TreePMap<Long, Reply> expected) {

		Version next(Random random) {
			long low = this.session.acknowledgedBelow();
			if (random.nextInt(4) == 0) {
				long below = low + random.nextInt(12) - 2;
				return new Version(this.session.acknowledge(below), this.expected.tailMap(Math.max(low, below)));
			}
			long end = this.expected.isEmpty() ? low : this.expected.lastKey() + 1;
			long number = (random.nextInt(5) == 0) ? Math.max(low, end + random.nextInt(8) - 5) : end;
			Reply reply = reply(random.nextInt(30));
			return this.expected.containsKey(number) ? this
					: new Version(this.session.remember(number, reply), this.expected.plus(number, reply));
		}

		void check() {
			assertThat(this.session.results()).containsExactlyEntriesOf(this.expected);
			assertThat(this.session.bytes())
				.isEqualTo(this.expected.values().stream().mapToLong(Reply::getSerializedSize).sum());
			long low = this.session.acknowledgedBelow();
			for (long number = low - 2; number < low + 2L * this.expected.size() + 2; number++) {
				assertThat(this.session.reply(number)).isSameAs(this.expected.get(number));
			}
		}

	}

}

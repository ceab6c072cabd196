package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.member.MemberEvent;

/**
 * Clears the caches on behalf of members that cannot send their evictions. A lost member
 * may only be disconnected, and can keep changing data until it crashes unnoticed. The
 * caches are therefore cleared until the member returns, at intervals that double so that
 * a real crash costs few reloads. Thread-safe.
 */
final class LostMembers {

	private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

	private static final Duration MAX_PAUSE = Duration.ofDays(7);

	private final Scheduler scheduler;

	private final Runnable clearLocally;

	private final Runnable clearEverywhere;

	/** The members that have joined and have not left gracefully. */
	private final Set<Object> joined = new HashSet<>();

	private final Map<Object, Loop.Task> timers = new HashMap<>();

	/** Both actions run on a timer thread, and must not block. */
	LostMembers(Scheduler scheduler, Runnable clearLocally, Runnable clearEverywhere) {
		this.scheduler = scheduler;
		this.clearLocally = clearLocally;
		this.clearEverywhere = clearEverywhere;
	}

	synchronized void onMember(MemberEvent event) {
		Object member = List.of(event.member().cluster(), event.member().kind(), event.member().id());
		if (event.kind() == MemberEvent.Kind.LEFT) {
			this.joined.remove(member);
		}
		// A member that joins twice may have been restarted after a crash.
		if (event.kind() == MemberEvent.Kind.LOST
				|| (event.kind() == MemberEvent.Kind.JOINED && !this.joined.add(member))) {
			this.clearLocally.run();
			Loop.Task timer = this.timers.remove(member);
			if (timer != null) {
				timer.cancel();
			}
		}
		if (event.kind() == MemberEvent.Kind.LOST) {
			clearAfter(member, FIRST_PAUSE);
		}
	}

	private void clearAfter(Object member, Duration pause) {
		this.timers.put(member, this.scheduler.schedule(() -> clear(member, pause), pause, Runnable::run));
	}

	private synchronized void clear(Object member, Duration pause) {
		if (this.timers.remove(member) != null) {
			this.clearEverywhere.run();
			if (pause.compareTo(MAX_PAUSE) < 0) {
				clearAfter(member, pause.multipliedBy(2));
			}
			else {
				this.joined.remove(member);
			}
		}
	}

	synchronized void stop() {
		this.timers.values().forEach(Loop.Task::cancel);
		this.timers.clear();
	}

}

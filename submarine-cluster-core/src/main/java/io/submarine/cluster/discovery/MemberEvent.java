package io.submarine.cluster.discovery;

import io.submarine.cluster.ClusterMember;

/**
 * A member joined, changed or left. It is published as a Spring application event:
 *
 * <pre class="code">
 * &#64;EventListener
 * void onMember(MemberEvent event) { ... }
 * </pre>
 *
 * The members that exist at the start are published first, as {@link Kind#JOINED}. The
 * events of one cluster are published one at a time, in the order of their revisions. The
 * {@link ClusterDirectory} contains each change before its event is published. A listener
 * may block: that only delays later events. If thousands of events are waiting, they are
 * replaced by the differences between the members then and now.
 * <p>
 * If an {@code @EventListener} method throws an exception, it is logged, and all other
 * methods still receive the event. If an {@code ApplicationListener} bean throws, the
 * listeners after it miss this event.
 *
 * @param kind what happened
 * @param member the member after the change; for one that has left, its last state
 * @param revision the position among all changes. For members that existed at the start,
 * and for changes that the cluster no longer keeps: the revision at which they were found
 */
public record MemberEvent(Kind kind, ClusterMember member, long revision) {

	@Override
	public String toString() {
		return "%s %s %s '%s'".formatted(this.revision, this.kind, this.member.kind(), this.member.id());
	}

	/** What happened. */
	public enum Kind {

		/**
		 * The member registered, for the first time or as a new incarnation, or existed
		 * at the start.
		 */
		JOINED,

		/** The member registered other attributes or addresses. */
		CHANGED,

		/** Heartbeats of the member are missing. */
		SUSPECT,

		/** Heartbeats arrive again after {@link #SUSPECT}. */
		RECOVERED,

		/**
		 * The member was removed: heartbeats were missing, or the reason is unknown.
		 */
		LOST,

		/** The process was stopped, or an operator removed the member. */
		LEFT

	}

}

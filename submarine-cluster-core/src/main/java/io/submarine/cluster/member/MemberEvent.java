package io.submarine.cluster.member;

import io.submarine.cluster.ClusterMember;

/**
 * A Spring application event that is published when a member joins the cluster, changes
 * or leaves. You can receive it as follows: <pre class="code">
 * &#64;EventListener
 * void onMember(MemberEvent event) { ... }
 * </pre>
 * <p>
 * At startup, a {@link Kind#JOINED} event is published for each existing member before
 * any other event. The events of a cluster are published one at a time, in revision
 * order. The {@link ClusterMembers} already reflects a change when its event is
 * published.
 * <p>
 * Listeners are allowed to block, which only delays subsequent events. If the backlog
 * grows to thousands of events, the pending events are replaced by events that describe
 * only the net difference between the last published state and the current members.
 * <p>
 * If an {@code @EventListener} method throws an exception, the exception is logged and
 * all other listener methods still receive the event. If an {@code ApplicationListener}
 * bean throws an exception, the listeners that are ordered after it do not receive the
 * event.
 *
 * @param kind the kind of change
 * @param member the member after the change, or its last known state if it has left the
 * cluster
 * @param revision the revision of the change. For members that already existed at
 * startup, and for changes that the cluster no longer retains, this is the revision at
 * which the change was detected
 */
public record MemberEvent(Kind kind, ClusterMember member, long revision) {

	@Override
	public String toString() {
		return "%s %s %s '%s'".formatted(this.revision, this.kind, this.member.kind(), this.member.id());
	}

	/**
	 * The kinds of changes to a member.
	 */
	public enum Kind {

		/**
		 * The member has registered, either for the first time or as a new incarnation.
		 * This kind is also used for members that already exist when this instance
		 * starts.
		 */
		JOINED,

		/**
		 * The member has updated its attributes or addresses, or has been drained or
		 * undrained.
		 */
		CHANGED,

		/**
		 * The member has missed heartbeats and may have failed.
		 */
		SUSPECT,

		/**
		 * The member has resumed sending heartbeats after being {@link #SUSPECT}.
		 */
		RECOVERED,

		/**
		 * The member was removed because its heartbeats timed out, or for an unknown
		 * reason.
		 */
		LOST,

		/**
		 * The member was shut down gracefully, or an operator removed it.
		 */
		LEFT

	}

}

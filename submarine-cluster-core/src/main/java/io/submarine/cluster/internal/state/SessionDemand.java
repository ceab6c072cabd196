package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.state.Share.Owner;

/**
 * Compares the save of a logged-in user's session with the room in the quota. A save that
 * stays within {@code allowed} cannot evict a session of an account within its share.
 *
 * @param growth the number of bytes that the save adds to the quota
 * @param used the bytes in the quota, except for those that a full quota would evict from
 * an account far above its share
 * @param allowed the number of bytes up to which this save may fill the quota
 */
public record SessionDemand(long growth, long used, long allowed) {

	private static final long ACCOUNT_SHARE = 128 * 1024;

	/**
	 * Evaluates a transaction that starts with the put of a session. Accounts and
	 * applications above their share are refused first, and new logins next, so that
	 * existing logins can still grow. The last sixteenth of the quota absorbs the saves
	 * that other instances have in flight in database mode.
	 */
	public static SessionDemand of(ClusterState state, Transaction save) {
		long added = 0;
		long freed = 0;
		for (Operation operation : save.getSuccessList()) {
			Put put = operation.getPut();
			Entry present = state.get(operation.hasPut() ? put.getKey() : operation.getDelete().getKey());
			freed += (present != null && present.getQuota() == Quota.SESSIONS) ? TransientStore.cost(present) : 0;
			added += operation.hasPut() ? TransientStore.cost(put.getKey(), put.getOwner(), put.getValue().size()) : 0;
		}
		Put session = save.getSuccess(0).getPut();
		TransientStore.Usage usage = state.transients().usage(Quota.SESSIONS);
		Share application = usage.shares().getOrDefault(TransientStore.application(session.getKey()), Share.EMPTY);
		Owner account = application.owners().get(session.getOwner());
		long limit = Quotas.maxBytes(Quota.SESSIONS, state.limits());
		boolean aboveShare = ((account != null) ? account.bytes() : 0) + added - freed > ACCOUNT_SHARE
				|| (freed == 0 && exceedsShare(application, usage.shares().size(), limit));
		int sixteenths = aboveShare ? 12 : (freed == 0) ? 14 : 15;
		return new SessionDemand(added - freed, usage.bytes() - evictable(usage, limit), limit / 16 * sixteenths);
	}

	/**
	 * Ignores the largest account, which must not block the logins of its application.
	 */
	private static boolean exceedsShare(Share application, int applications, long limit) {
		return applications > 1 && !application.owners().isEmpty()
				&& application.bytes() - application.bySurplus().last().bytes() > limit / 16 * 12 / applications;
	}

	/**
	 * Returns how much a full quota can evict before {@link Share#victim} turns to an
	 * ordinary account, or before another application becomes the largest.
	 */
	private static long evictable(TransientStore.Usage usage, long limit) {
		Share share = usage.largestShare();
		if (share.owners().isEmpty()) {
			return 0;
		}
		Owner largest = share.bySurplus().last();
		Owner idle = share.byAge().first();
		boolean ordinary = idle.bytes() <= ACCOUNT_SHARE && idle.surplus() < largest.surplus();
		long kept = Math.max(limit / 8, ordinary ? TransientOperations.USER_TOLERANCE * idle.bytes() : 0);
		return Math.max(0, Math.min(largest.surplus() - kept, share.bytes() - (usage.bytes() - share.bytes())));
	}

}

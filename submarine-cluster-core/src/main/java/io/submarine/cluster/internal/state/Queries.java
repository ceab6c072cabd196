package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.MembersResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.Transactions;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Executes read-only queries against a state, and splits long results into pages.
 */
final class Queries {

	private static final int MAX_PAGE_ENTRIES = 1_000;

	private static final int MAX_PAGE_BYTES = 1 << 20;

	/** Appended to a prefix, this suffix sorts after every key with that prefix. */
	private static final String END = String.valueOf(Character.MAX_VALUE).repeat(Keys.MAX_BYTES);

	private Queries() {
	}

	static QueryReply answer(ClusterState state, Query query, long nowMillis) {
		QueryReply.Builder reply = QueryReply.newBuilder().setRevision(state.revision()).setHistory(state.history());
		if (query.hasChangesSinceMillis()) {
			reply.setTimeMillis(state.timeMillis()).setFirstRevision(state.feed().since(query.getChangesSinceMillis()));
		}
		try {
			switch (query.getQueryCase()) {
				case GET -> {
					String key = query.getGet().getKey();
					EntryOperations.checkKey(key);
					Entry entry = state.get(key);
					reply.setGet((entry == null && key.startsWith(Keys.BUCKETS)) ? EvictedBuckets.get(state, key)
							: get(entry));
				}
				case LIST -> reply.setList(list(state, query.getList(), false, false));
				case RANGE -> reply.setList(list(state, query.getRange().getList(), query.getRange().getDescending(),
						query.getRange().getKeysOnly()));
				case COUNT_PREFIX -> reply.setCount(count(state, query.getCountPrefix()));
				case TRANSACTION -> {
					if (!Transactions.onlyReads(query.getTransaction())) {
						throw RejectedException.unsupported("query");
					}
					// The draft is discarded, so the state does not change.
					reply.setTransaction(TransactionOperation.apply(new Draft(state), query.getTransaction(), false));
				}
				case MEMBERS -> {
					MembersQuery members = query.getMembers();
					checkLimit(members.getLimit());
					reply.setMembers(members(state, members.getPrefix(), members.getAfter(), members.getLimit()));
				}
				case TASKS -> reply.setTasks(TaskQueries.answer(state, query.getTasks(), nowMillis));
				case QUERY_NOT_SET -> throw RejectedException.unsupported("query");
			}
		}
		catch (RejectedException ex) {
			reply.setFailure(ex.failure());
		}
		return reply.build();
	}

	static ScanPage scan(ClusterState state, ScanRequest request, String after) {
		ScanPage.Builder page = ScanPage.newBuilder().setRevision(state.revision()).setHistory(state.history());
		if (request.getMembers()) {
			MembersResult found = members(state, request.getPrefix(), after, request.getPageSize());
			return page.addAllMembers(found.getMembersList())
				.setNext(found.getMore() ? found.getMembers(found.getMembersCount() - 1).getEntry().getKey() : "")
				.build();
		}
		// Cap the page size. With a limit of Integer.MAX_VALUE, list() can return an
		// empty page, which has no last key for the scan to continue from.
		ListResult found = list(state, request.getPrefix(), after, Math.min(request.getPageSize(), MAX_PAGE_ENTRIES));
		return page.addAllEntries(found.getEntriesList())
			.setNext(found.getMore() ? found.getEntries(found.getEntriesCount() - 1).getKey() : "")
			.build();
	}

	private static void checkLimit(int limit) {
		if (limit < 0) {
			throw RejectedException.invalid(Rule.PAGE_LIMIT_RANGE, Integer.toString(limit), limit, 0);
		}
	}

	static GetResult get(@Nullable Entry entry) {
		return (entry != null) ? GetResult.newBuilder().setEntry(entry).build() : GetResult.getDefaultInstance();
	}

	static ListResult list(ClusterState state, String prefix, String after, int limit) {
		return page(entriesFrom(state, prefix, after), prefix, limit, false);
	}

	private static ListResult list(ClusterState state, ListQuery list, boolean descending, boolean keysOnly) {
		checkLimit(list.getLimit());
		String prefix = list.getPrefix();
		return page(descending ? entriesBefore(state, prefix, list.getAfter())
				: entriesFrom(state, prefix, list.getAfter()), prefix, list.getLimit(), keysOnly);
	}

	private static ListResult page(Iterable<Entry> entries, String prefix, int limit, boolean keysOnly) {
		int most = (keysOnly && limit == Integer.MAX_VALUE) ? RequestLimits.UNPAGED_KEYS : MAX_PAGE_ENTRIES;
		ListResult.Builder page = ListResult.newBuilder();
		long bytes = 0;
		for (Entry entry : entries) {
			if (!entry.getKey().startsWith(prefix)) {
				break;
			}
			if (!Keys.selects(prefix, entry.getKey())) {
				continue;
			}
			Entry listed = keysOnly ? Entry.newBuilder().setKey(entry.getKey()).build() : entry;
			bytes += listed.getSerializedSize();
			if (isFull(page.getEntriesCount(), limit, most, bytes)) {
				// A limit of Integer.MAX_VALUE means all or nothing, so return no
				// entries if they do not all fit into one page.
				return ((limit == Integer.MAX_VALUE) ? ListResult.newBuilder() : page).setMore(true).build();
			}
			page.addEntries(listed);
		}
		return page.build();
	}

	/** Takes logarithmic time, because each node of the tree knows its size. */
	private static int count(ClusterState state, String prefix) {
		int all = state.entriesFor(prefix).subMap(prefix, prefix + END).size();
		boolean hidesReserved = Keys.RESERVED.startsWith(prefix) && !Keys.isReserved(prefix);
		return hidesReserved ? all - count(state, Keys.RESERVED + "/") : all;
	}

	static MembersResult members(ClusterState state, String prefix, String after, int limit) {
		MembersResult.Builder page = MembersResult.newBuilder();
		long bytes = 0;
		for (String members : MemberKeys.PREFIXES) {
			if (!members.startsWith(prefix) && !prefix.startsWith(members)) {
				continue;
			}
			String wanted = (prefix.length() > members.length()) ? prefix : members;
			for (Entry entry : entriesFrom(state, wanted, after)) {
				if (!entry.getKey().startsWith(wanted)) {
					break;
				}
				Member.Builder member = Member.newBuilder().setEntry(entry);
				MemberStatus status = state.statuses().get(entry.getKey());
				Member next = (status != null) ? member.setStatus(status).build() : member.build();
				bytes += next.getSerializedSize();
				if (isFull(page.getMembersCount(), limit, MAX_PAGE_ENTRIES, bytes)) {
					return page.setMore(true).build();
				}
				page.addMembers(next);
			}
		}
		return page.build();
	}

	/**
	 * Returns whether the page must end before the next element. {@code bytes} is the
	 * size that the page would have with that element.
	 */
	private static boolean isFull(int count, int limit, int most, long bytes) {
		return count > 0 && (count == limit || count == most || bytes > MAX_PAGE_BYTES);
	}

	/**
	 * Returns a view of the entries that starts at the prefix, or after the given key if
	 * a listing is being resumed. Nothing is copied, so this is as cheap as a single
	 * lookup.
	 */
	private static Iterable<Entry> entriesFrom(ClusterState state, String prefix, String after) {
		TreePMap<String, Entry> entries = state.entriesFor(prefix);
		boolean resumed = after.compareTo(prefix) >= 0 && !after.isEmpty();
		return (resumed ? entries.tailMap(after, false) : entries.tailMap(prefix, true)).values();
	}

	private static Iterable<Entry> entriesBefore(ClusterState state, String prefix, String before) {
		String end = prefix + END;
		boolean resumed = !before.isEmpty() && before.compareTo(end) < 0;
		return state.entriesFor(prefix).headMap(resumed ? before : end, false).descendingMap().values();
	}

}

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
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Answers queries, page by page if the answer is long. */
final class Queries {

	private static final int MAX_PAGE_ENTRIES = 1_000;

	private static final int MAX_PAGE_BYTES = 1 << 20;

	private Queries() {
	}

	static QueryReply answer(ClusterState state, Query query) {
		QueryReply.Builder reply = QueryReply.newBuilder().setRevision(state.revision()).setDataSet(state.dataSet());
		try {
			switch (query.getQueryCase()) {
				case GET -> {
					EntryOperations.checkKey(query.getGet().getKey());
					reply.setGet(get(state.get(query.getGet().getKey())));
				}
				case LIST -> {
					ListQuery list = query.getList();
					checkLimit(list.getLimit());
					reply.setList(list(state, list.getPrefix(), list.getAfter(), list.getLimit()));
				}
				case MEMBERS -> {
					MembersQuery members = query.getMembers();
					checkLimit(members.getLimit());
					reply.setMembers(members(state, members.getPrefix(), members.getAfter(), members.getLimit()));
				}
				case QUERY_NOT_SET -> throw RefusedException.unsupported("query");
			}
		}
		catch (RefusedException ex) {
			reply.setFailure(ex.failure());
		}
		return reply.build();
	}

	static ScanPage scan(ClusterState state, ScanRequest request, String after) {
		ScanPage.Builder page = ScanPage.newBuilder().setRevision(state.revision());
		if (request.getMembers()) {
			MembersResult found = members(state, request.getPrefix(), after, request.getPageSize());
			return page.addAllMembers(found.getMembersList())
				.setNext(found.getMore() ? found.getMembers(found.getMembersCount() - 1).getEntry().getKey() : "")
				.build();
		}
		// The largest limit would give no entry to go on from.
		ListResult found = list(state, request.getPrefix(), after, Math.min(request.getPageSize(), MAX_PAGE_ENTRIES));
		return page.addAllEntries(found.getEntriesList())
			.setNext(found.getMore() ? found.getEntries(found.getEntriesCount() - 1).getKey() : "")
			.build();
	}

	private static void checkLimit(int limit) {
		if (limit < 0) {
			throw RefusedException.invalid(Rule.PAGE_LIMIT_RANGE, Integer.toString(limit), limit, 0);
		}
	}

	static GetResult get(@Nullable Entry entry) {
		return (entry != null) ? GetResult.newBuilder().setEntry(entry).build() : GetResult.getDefaultInstance();
	}

	static ListResult list(ClusterState state, String prefix, String after, int limit) {
		ListResult.Builder page = ListResult.newBuilder();
		long bytes = 0;
		for (Entry entry : entriesFrom(state, prefix, after)) {
			if (!entry.getKey().startsWith(prefix)) {
				break;
			}
			if (prefix.isEmpty() && Keys.isReserved(entry.getKey())) {
				continue;
			}
			bytes += entry.getSerializedSize();
			if (isFull(page.getEntriesCount(), limit, bytes)) {
				// The largest limit asks for all entries, or none if they do not fit.
				return ((limit == Integer.MAX_VALUE) ? ListResult.newBuilder() : page).setMore(true).build();
			}
			page.addEntries(entry);
		}
		return page.build();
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
				MemberStatus status = state.statuses.get(entry.getKey());
				Member next = (status != null) ? member.setStatus(status).build() : member.build();
				bytes += next.getSerializedSize();
				if (isFull(page.getMembersCount(), limit, bytes)) {
					return page.setMore(true).build();
				}
				page.addMembers(next);
			}
		}
		return page.build();
	}

	/**
	 * Whether a page ends before its next element, with which it would have so many
	 * bytes.
	 */
	private static boolean isFull(int count, int limit, long bytes) {
		return count > 0 && (count == limit || count == MAX_PAGE_ENTRIES || bytes > MAX_PAGE_BYTES);
	}

	/** Copies nothing: as cheap as a look-up. */
	private static Iterable<Entry> entriesFrom(ClusterState state, String prefix, String after) {
		TreePMap<String, Entry> entries = state.entries;
		boolean resumed = after.compareTo(prefix) >= 0 && !after.isEmpty();
		return (resumed ? entries.tailMap(after, false) : entries.tailMap(prefix, true)).values();
	}

}

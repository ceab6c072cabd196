package io.submarine.cluster.internal.protocol;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whose messages a full buffer may drop. Half of the buffer is divided among the
 * names of the messages, and only a name that exceeds its share loses messages. The other
 * half ensures that there are always older messages to drop before a large new message.
 * <p>
 * The names form a prefix tree. The branches of each node receive equal shares, and pass
 * on what they do not need (max-min fairness). Equal shares for all names would let a
 * burst to {@code room-1} through {@code room-9999} reduce the share of {@code news} to
 * almost nothing. Not thread-safe.
 */
public final class BufferShares {

	private final Map<String, Account> accounts = new TreeMap<>();

	private long bytes;

	public Account charge(String name, int cost) {
		Account account = this.accounts.computeIfAbsent(name, Account::new);
		account.bytes += cost;
		this.bytes += cost;
		return account;
	}

	void release(Account account, int cost) {
		account.bytes -= cost;
		this.bytes -= cost;
		if (account.bytes == 0) {
			this.accounts.remove(account.name);
		}
	}

	long bytes() {
		return this.bytes;
	}

	/** Calculates the share of each account from the current usage. */
	public void divide(long capacity) {
		if (!this.accounts.isEmpty()) {
			divide(new Branch(List.copyOf(this.accounts.values()), this.bytes), capacity / 2);
		}
	}

	private static void divide(Branch node, long budget) {
		if (node.bytes() <= budget || node.accounts().size() == 1 || budget == 0) {
			node.accounts().forEach((account) -> account.share = budget);
			return;
		}
		List<Branch> branches = split(node.accounts());
		branches.sort(Comparator.comparingLong(Branch::bytes));
		long remaining = budget;
		for (int i = 0; i < branches.size(); i++) {
			long share = Math.min(branches.get(i).bytes(), remaining / (branches.size() - i));
			divide(branches.get(i), share);
			remaining -= share;
		}
	}

	/** Groups sorted accounts by the first character in which their names differ. */
	private static List<Branch> split(List<Account> sorted) {
		int position = LostNames.commonLength(sorted.get(0).name, sorted.getLast().name);
		List<Branch> branches = new ArrayList<>();
		int start = 0;
		long bytes = 0;
		for (int end = 1; end <= sorted.size(); end++) {
			bytes += sorted.get(end - 1).bytes;
			if (end == sorted.size() || sorted.get(end).charAt(position) != sorted.get(start).charAt(position)) {
				branches.add(new Branch(sorted.subList(start, end), bytes));
				start = end;
				bytes = 0;
			}
		}
		return branches;
	}

	/** The space that the messages with one name occupy. */
	public static final class Account {

		private final String name;

		private long bytes;

		private long share;

		private Account(String name) {
			this.name = name;
		}

		/** Compares the current usage with the share from the last division. */
		public boolean exceedsShare() {
			return this.bytes > this.share;
		}

		private int charAt(int position) {
			return (position < this.name.length()) ? this.name.charAt(position) : -1;
		}

	}

	private record Branch(List<Account> accounts, long bytes) {
	}

}

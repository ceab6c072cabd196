package io.submarine.cluster.internal.protocol;

import java.util.List;

/**
 * The keys under which members are stored. Every entry under one of the {@link #PREFIXES}
 * is a member record.
 */
public final class MemberKeys {

	/**
	 * The key prefix for the member records of servers. It is followed by the server's
	 * {@code host:port}.
	 */
	public static final String SERVERS = "_cluster/servers/";

	/**
	 * The key prefix for the member records of clients. It is followed by the member ID.
	 */
	public static final String CLIENTS = "_cluster/interpreters/";

	/**
	 * All key prefixes of member records, sorted in key order.
	 */
	public static final List<String> PREFIXES = List.of(CLIENTS, SERVERS);

	/**
	 * The member kind that events use to refer to the members under {@link #SERVERS}.
	 */
	public static final String SERVER_KIND = "SERVER";

	/**
	 * The member kind that events use to refer to the members under {@link #CLIENTS}.
	 */
	public static final String CLIENT_KIND = "CLIENT";

	private MemberKeys() {
	}

	/**
	 * Returns whether a key belongs to a member record.
	 * @param key a valid key
	 * @return {@code true} if the key starts with one of the {@link #PREFIXES}
	 */
	public static boolean isMember(String key) {
		return key.startsWith(SERVERS) || key.startsWith(CLIENTS);
	}

}

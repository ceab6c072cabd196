package io.submarine.cluster.internal.protocol;

import java.util.List;

/** The keys of members. Each entry under one of the {@link #PREFIXES} is a member. */
public final class MemberKeys {

	/** Servers, by {@code host:port}. */
	public static final String SERVERS = "_cluster/servers/";

	/** Clients, by their id. */
	public static final String CLIENTS = "_cluster/interpreters/";

	/** The prefixes of members, in the order of keys. */
	public static final List<String> PREFIXES = List.of(CLIENTS, SERVERS);

	/** The kind of the members under {@link #SERVERS}, in events. */
	public static final String SERVER_KIND = "SERVER";

	/** The kind of the members under {@link #CLIENTS}, in events. */
	public static final String CLIENT_KIND = "CLIENT";

	private MemberKeys() {
	}

	/**
	 * Returns whether an entry is a member.
	 * @param key a valid key
	 * @return true under one of the prefixes
	 */
	public static boolean isMember(String key) {
		return key.startsWith(SERVERS) || key.startsWith(CLIENTS);
	}

}

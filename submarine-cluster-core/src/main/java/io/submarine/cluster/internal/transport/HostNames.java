package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Looks host names up, and finds a new name within about a second.
 * <p>
 * The JVM remembers for ten seconds that a name is unknown, and the setting for that
 * belongs to the application. But its cache distinguishes upper and lower case, and the
 * DNS does not. So an unknown name is looked up once more, in a spelling that changes
 * every second.
 */
public final class HostNames {

	/** A name of instances varies in so many letters, which limits the cache. */
	private static final int VARIED_LETTERS = 8;

	/** The JVM counts the age of an answer from the end of its look-up. */
	private static final int SLOW_LOOK_UP_SECONDS = 10;

	private HostNames() {
	}

	/**
	 * Looks a host up, which may take seconds.
	 * @param host a name in lower case, or an IP address
	 * @return its addresses; empty if it is unknown
	 */
	public static List<InetAddress> lookUp(String host) {
		List<InetAddress> found = addresses(host);
		return found.isEmpty() ? addresses(spelling(host, TimeUnit.NANOSECONDS.toSeconds(Clock.SYSTEM.nanoTime())))
				: found;
	}

	/**
	 * Looks up the instances under a name, past the cache of the JVM. May take seconds.
	 * @param name the name, with the port of all instances
	 * @return their addresses; empty if the name is unknown
	 */
	public static List<ServerAddress> instances(ServerAddress name) {
		long second = TimeUnit.NANOSECONDS.toSeconds(Clock.SYSTEM.nanoTime());
		return uncached(name.host(), second, JvmCache.configured(), HostNames::addresses).stream()
			.map((address) -> new ServerAddress(address.getHostAddress(), name.port()))
			.distinct()
			.toList();
	}

	/**
	 * Avoids lower case, also after a failure: other code may have put that into the
	 * cache, and an old answer that passes for a new one can split the cluster.
	 */
	static <T> List<T> uncached(String host, long second, JvmCache cache, Function<String, List<T>> jvm) {
		List<T> found = jvm.apply(spelling(host, Math.max(1, Math.floorMod(second, spellings(host)))));
		return (found.isEmpty() && cache.hostsFile()) ? jvm.apply(host) : found;
	}

	/**
	 * Why {@link #instances} may return an old answer for a name, and what to do;
	 * {@code null} if it does not.
	 */
	public static @Nullable String cacheProblem(String host) {
		return cacheProblem(host, JvmCache.configured());
	}

	static @Nullable String cacheProblem(String host, JvmCache cache) {
		int longest = cache.hostsFile() ? 1 : Math.max(1, spellings(host) - SLOW_LOOK_UP_SECONDS);
		if (cache.seconds() <= longest) {
			return null;
		}
		return ("This JVM caches the addresses of %s for %s, so it may overlook instances, and a second cluster may begin."
				+ " Lower that to %s s or less (-Dsun.net.inetaddr.ttl, or the security properties networkaddress.cache.ttl"
				+ " and networkaddress.cache.stale.ttl)%s")
			.formatted(host, (cache.seconds() >= JvmCache.FOREVER) ? "ever" : cache.seconds() + " s", longest,
					(cache.hostsFile() || cache.seconds() > JvmCache.DEFAULT_SECONDS) ? ""
							: ", or use a name with six or more letters, for which the cache is bypassed");
	}

	/** After so many seconds, a spelling is used again. */
	private static int spellings(String host) {
		return 1 << Math.min(VARIED_LETTERS, (int) host.chars().filter(Character::isLetter).count());
	}

	private static List<InetAddress> addresses(String host) {
		try {
			return List.of(InetAddress.getAllByName(host));
		}
		catch (UnknownHostException ex) {
			return List.of();
		}
	}

	/** Each bit of the number decides the case of one letter. */
	private static String spelling(String host, long number) {
		char[] name = host.toCharArray();
		long bits = number;
		for (int i = 0; i < name.length; i++) {
			if (Character.isLetter(name[i])) {
				name[i] = ((bits & 1) == 1) ? Character.toUpperCase(name[i]) : name[i];
				bits >>>= 1;
			}
		}
		return new String(name);
	}

	/**
	 * How the JVM caches names.
	 *
	 * @param seconds how old an answer may be
	 * @param hostsFile whether a file stands for the DNS, which knows only one spelling
	 */
	record JvmCache(long seconds, boolean hostsFile) {

		static final int DEFAULT_SECONDS = 30;

		static final long FOREVER = Integer.MAX_VALUE;

		static JvmCache configured() {
			long ttl = setting("ttl", DEFAULT_SECONDS);
			// Since Java 21, a failed look-up may return an answer that has expired.
			long stale = (ttl > 0) ? Math.max(0, setting("stale.ttl", 0)) : 0;
			return new JvmCache((ttl < 0) ? FOREVER : ttl + stale, System.getProperty("jdk.net.hosts.file") != null);
		}

		private static int setting(String name, int otherwise) {
			return Stream
				.of(Security.getProperty("networkaddress.cache." + name),
						System.getProperty("sun.net.inetaddr." + name))
				.filter((value) -> value != null && value.matches("-?\\d{1,9}"))
				.findFirst()
				.map(Integer::valueOf)
				.orElse(otherwise);
		}

	}

}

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
 * Resolves host names while working around the JVM's DNS cache, so that a newly created
 * DNS record is found within about one second.
 * <p>
 * By default, the JVM caches a failed lookup for ten seconds. That setting is global and
 * belongs to the application, so the library does not change it. However, the JVM's cache
 * is case-sensitive, whereas DNS is not. If a name cannot be resolved, this class
 * therefore retries with a mix of uppercase and lowercase letters (a "spelling") that
 * changes every second.
 */
public final class HostNames {

	/**
	 * The maximum number of letters whose case is varied in DNS discovery lookups. This
	 * bounds the number of entries that the lookups add to the JVM's DNS cache.
	 */
	private static final int VARIED_LETTERS = 8;

	/**
	 * A safety margin for slow lookups. The JVM measures the age of a cached result from
	 * the end of the lookup, so a slow lookup makes the result stay in the cache longer.
	 */
	private static final int SLOW_LOOK_UP_SECONDS = 10;

	private HostNames() {
	}

	/**
	 * Resolves a host name. This method can block for several seconds.
	 * @param host a lowercase host name or an IP address
	 * @return the addresses of the host, or an empty list if the host is unknown
	 */
	public static List<InetAddress> lookUp(String host) {
		List<InetAddress> found = addresses(host);
		return found.isEmpty() ? addresses(spelling(host, TimeUnit.NANOSECONDS.toSeconds(Clock.SYSTEM.nanoTime())))
				: found;
	}

	/**
	 * Resolves the DNS discovery name to the addresses of the instances, bypassing the
	 * JVM's DNS cache. This method can block for several seconds.
	 * @param name the DNS name, together with the port that all instances use
	 * @return the addresses of the instances, or an empty list if the name is unknown
	 */
	public static List<ServerAddress> instances(ServerAddress name) {
		long second = TimeUnit.NANOSECONDS.toSeconds(Clock.SYSTEM.nanoTime());
		return uncached(name.host(), second, JvmCache.configured(), HostNames::addresses).stream()
			.map((address) -> new ServerAddress(address.getHostAddress(), name.port()))
			.distinct()
			.toList();
	}

	/**
	 * Resolves the host using a spelling that changes every second, to bypass the JVM's
	 * DNS cache. The all-lowercase spelling is avoided even if the lookup fails, because
	 * other code may have cached a result for it. A stale result that is mistaken for a
	 * current one could split the cluster. The only exception is a JVM that uses a hosts
	 * file, which matches only the original spelling.
	 */
	static <T> List<T> uncached(String host, long second, JvmCache cache, Function<String, List<T>> jvm) {
		List<T> found = jvm.apply(spelling(host, Math.max(1, Math.floorMod(second, spellings(host)))));
		return (found.isEmpty() && cache.hostsFile()) ? jvm.apply(host) : found;
	}

	/**
	 * Checks whether the JVM's DNS cache settings can make {@link #instances} return
	 * stale addresses for the given name. Returns a warning that describes the problem
	 * and the remedy, or {@code null} if there is no such risk.
	 */
	public static @Nullable String cacheProblem(String host) {
		return cacheProblem(host, JvmCache.configured());
	}

	static @Nullable String cacheProblem(String host, JvmCache cache) {
		int longest = cache.hostsFile() ? 1 : Math.max(1, spellings(host) - SLOW_LOOK_UP_SECONDS);
		if (cache.seconds() <= longest) {
			return null;
		}
		return ("This JVM caches the DNS addresses of '%s' %s. DNS discovery may therefore miss running "
				+ "instances and bootstrap a second cluster. Reduce the cache duration to %s s or less "
				+ "with -Dsun.net.inetaddr.ttl, or with the security properties networkaddress.cache.ttl "
				+ "and networkaddress.cache.stale.ttl.%s")
			.formatted(host, (cache.seconds() >= JvmCache.FOREVER) ? "forever" : "for " + cache.seconds() + " s",
					longest,
					(cache.hostsFile() || cache.seconds() > JvmCache.DEFAULT_SECONDS) ? ""
							: " Alternatively, use a DNS name with six or more letters, which allows the library to "
									+ "bypass the cache.");
	}

	/**
	 * Returns the number of spellings that are used for the host. The spelling changes
	 * every second, so this is also the number of seconds after which a spelling is
	 * reused.
	 */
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

	/**
	 * Returns the spelling of the host name with the given number. Each bit of the number
	 * determines whether one letter is converted to uppercase.
	 */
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
	 * The JVM's DNS cache settings.
	 *
	 * @param seconds the maximum age of a cached result, in seconds
	 * @param hostsFile whether the JVM resolves names from a hosts file
	 * ({@code jdk.net.hosts.file}) instead of DNS; such a file matches only one spelling
	 * of a name
	 */
	record JvmCache(long seconds, boolean hostsFile) {

		static final int DEFAULT_SECONDS = 30;

		static final long FOREVER = Integer.MAX_VALUE;

		static JvmCache configured() {
			long ttl = setting("ttl", DEFAULT_SECONDS);
			// Since Java 21, the JVM can return an expired cache entry if a lookup
			// fails, so the stale TTL adds to the maximum age.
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

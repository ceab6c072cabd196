package io.submarine.cluster.internal.transport.guard;

import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.frame.FrameType;

/**
 * Decides whether a server accepts the greeting of an authenticated caller.
 *
 * @param cluster the name of the server's cluster
 * @param environment the name of the server's environment, or an empty string
 * @param self supplies the server's address, which is empty while the server is starting
 * @param otherServers tests whether an address belongs to another server of the cluster
 */
public record GreetingRules(String cluster, String environment, Supplier<String> self, Predicate<String> otherServers) {

	@Nullable String member(String name) {
		return name.equals(this.cluster) ? this.self.get() : null;
	}

	/**
	 * Returns the response to a greeting.
	 * @param identities tests whether the caller is authenticated for an identity
	 */
	GreetingReply judge(Greeting greeting, Predicate<Identity> identities) {
		int version = Math.min(greeting.getNewestVersion(), FrameType.NEWEST_VERSION);
		if (version < Math.max(greeting.getOldestVersion(), FrameType.OLDEST_VERSION)) {
			return reject(Verdict.INCOMPATIBLE,
					("the server uses the protocol versions %s to %s, but the caller uses %s to %s. To upgrade, stop "
							+ "all instances of the earlier release, and then start them with the newer release")
						.formatted(FrameType.OLDEST_VERSION, FrameType.NEWEST_VERSION, greeting.getOldestVersion(),
								greeting.getNewestVersion()));
		}
		if (!identities.test(new Identity(greeting.getCluster(), greeting.getMember(), greeting.getServer()))) {
			return reject(Verdict.UNPROVEN, "the caller is not authenticated for the identity that it claims");
		}
		if (!this.cluster.equals(greeting.getCluster())) {
			return reject(Verdict.INCOMPATIBLE,
					"the server does not belong to cluster '%s'".formatted(greeting.getCluster()));
		}
		if (!this.environment.equals(greeting.getEnvironment())) {
			return reject(Verdict.INCOMPATIBLE,
					"the server belongs to %s, but the caller belongs to %s (see submarine.cluster.environment)"
						.formatted(describe(this.environment), describe(greeting.getEnvironment())));
		}
		String address = this.self.get();
		if (isMisdirected(greeting, address)) {
			return reject(Verdict.WRONG_SERVER, "the connection reached a different server, " + address).toBuilder()
				.setReached(address)
				.build();
		}
		return GreetingReply.newBuilder().setVerdict(Verdict.ACCEPTED).setVersion(version).build();
	}

	/**
	 * Returns whether the caller wants a different server. This can happen if a server
	 * receives an IP address that another server had before, while the caller still uses
	 * a cached DNS record.
	 * <p>
	 * Raft identifies each server by exactly one address, so a server must use that
	 * address. A client may use any alias, such as the address of a load balancer, but
	 * not the address of another server.
	 */
	private boolean isMisdirected(Greeting greeting, String address) {
		return !address.isEmpty() && !address.equals(greeting.getDestination())
				&& (greeting.getServer() || this.otherServers.test(greeting.getDestination()));
	}

	static GreetingReply reject(Verdict verdict, String reason) {
		return GreetingReply.newBuilder().setVerdict(verdict).setMessage(reason).build();
	}

	private static String describe(String environment) {
		return environment.isEmpty() ? "no environment" : "environment '%s'".formatted(environment);
	}

}

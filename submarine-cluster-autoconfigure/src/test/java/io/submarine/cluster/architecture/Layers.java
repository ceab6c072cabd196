package io.submarine.cluster.architecture;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

import static java.util.Map.entry;

/**
 * Which package of the library may use which, by their names below the base package; the
 * base package itself is the empty name.
 */
final class Layers {

	private static final String ROOT = "";

	/** What the engine reports of itself. As the base package, all others may use it. */
	private static final String STATS = "internal.stats";

	/** Time and threads, which all packages may use but the state machine. */
	private static final String CONCURRENT = "internal.concurrent";

	/** What the API packages are made of, but never show. */
	private static final Set<String> ENGINE = Set.of("internal.client", "internal.protocol", "internal.lease");

	private static final String DATABASE = "internal.database";

	private static final Set<String> API = Set.of(ROOT, "metadata", "event", "member", "lock", "job", "topic",
			"workbench");

	private static final Map<String, Set<String>> MAY_USE = Map.ofEntries(entry(ROOT, Set.of()),
			entry(STATS, Set.of(ROOT)), entry(CONCURRENT, Set.of()), entry("internal.feed", plus(ENGINE, ROOT)),
			entry("metadata",
					plus(ENGINE, ROOT, "internal.feed", "internal.json", "internal.observation", "internal.caller")),
			entry("internal.properties", Set.of(ROOT)), entry("internal.json", Set.of()), entry("internal.metadata", plus(ENGINE, "metadata")),
			entry("internal.observation", plus(ENGINE, ROOT, "internal.feed")),
			entry("event", Set.of(ROOT, "metadata")),
			entry("internal.event",
					plus(ENGINE, ROOT, "event", "internal.feed", "internal.file", "internal.json",
							"internal.observation", "internal.caller", "metadata")),
			entry("member", Set.of(ROOT)),
			entry("internal.discovery", plus(ENGINE, ROOT, "member", "internal.feed", "internal.registration")),
			entry("workbench", plus(API, "internal.registration")),
			entry("internal.workbench",
					plus(API, "internal.protocol", "internal.registration", "internal.lock", "internal.discovery")),
			entry("lock", Set.of(ROOT, "internal.caller")), entry("internal.caller", Set.of()),
			entry("job", Set.of(ROOT)), entry("topic", Set.of(ROOT)),
			entry("internal.topic", plus(ENGINE, ROOT, "topic", "metadata", "internal.caller")),
			entry("bridge.stomp",
					plus(API, "internal.properties", "internal.protocol", "internal.topic", "internal.node", "internal.quota",
							"internal.security")),
			entry("internal.job",
					plus(ENGINE, ROOT, "job", "internal.feed", "lock", "internal.lock", "internal.caller")),
			entry("bridge.locking", plus(API, "internal.caller", "internal.lock")),
			entry("internal.lock",
					plus(ENGINE, ROOT, "lock", "internal.feed", "internal.registration", "internal.caller")),
			entry("bridge.bucket4j", plus(ENGINE, "internal.properties", ROOT, "internal.node", "internal.quota", "internal.security")),
			entry("internal.localstate", plus(API, "internal.properties", "internal.node", "internal.discovery")),
			entry("bridge.cache", plus(API, "internal.properties", "internal.caller", "internal.event", "internal.node")),
			entry("bridge.cloud", plus(API, "internal.properties", "internal.client")),
			entry("bridge.integration", plus(API, "internal.lock")),
			entry("bridge.session",
					plus(API, "internal.properties", "internal.node", "internal.protocol", "internal.quota", "internal.security",
							"internal.topic", "internal.lock")),
			entry("bridge.security", Set.of("bridge.session", "internal.security")),
			entry("bridge.shedlock", plus(API, "internal.client", "internal.lock")),
			entry("bridge.scheduling", plus(API, "internal.job", "internal.node")),
			entry("internal.health", plus(API, "internal.node")),
			entry("internal.metrics",
					plus(API, "internal.lock", "internal.job", "internal.event", "internal.node", "internal.topic")),
			entry("internal.endpoint",
					plus(API, "internal.node", "internal.lock", "internal.job", "internal.protocol",
							"internal.discovery", "internal.localstate")),
			entry("internal.node",
					plus(API, DATABASE, "internal.protocol", "internal.client", "internal.discovery", "internal.event",
							"internal.lock", "internal.job", "internal.quota", "internal.registration",
							"internal.server", "internal.topic", "internal.transport")),
			entry("internal.quota", plus(ENGINE, ROOT, "internal.feed")), entry("internal.protocol", Set.of(ROOT)),
			entry("internal.state", Set.of(ROOT, "internal.protocol")), entry("internal.security", Set.of(ROOT)),
			entry(DATABASE, Set.of(ROOT, "internal.protocol", "internal.state")),
			entry("internal.transport.guard", Set.of(ROOT, "internal.security")),
			entry("internal.transport",
					Set.of(ROOT, "internal.protocol", "internal.security", "internal.transport.guard")),
			entry("internal.transport.raft",
					Set.of(ROOT, "internal.protocol", "internal.security", "internal.transport",
							"internal.transport.guard")),
			entry("internal.client.retry", Set.of(ROOT, "internal.protocol")),
			entry("internal.client",
					Set.of(ROOT, "internal.protocol", "internal.transport", "internal.client.retry", "internal.lease",
							DATABASE)),
			entry("internal.classpath", Set.of()), entry("internal.file", Set.of()), entry("internal.lease", Set.of()),
			entry("internal.server.storage",
					Set.of(ROOT, "internal.protocol", "internal.file", "internal.state", "internal.transport.raft")),
			entry("internal.server.voters",
					Set.of(ROOT, DATABASE, "internal.protocol", "internal.transport.raft", "internal.server.storage")),
			entry("internal.server.raft",
					Set.of(ROOT, "internal.server.voters", "internal.protocol", "internal.state", "internal.transport",
							"internal.transport.raft", "internal.server.storage")),
			entry("internal.server.write", Set.of(ROOT, "internal.protocol")),
			entry("internal.server.read", Set.of(ROOT, "internal.protocol", "internal.state", "internal.server.raft")),
			entry("internal.server.liveness",
					Set.of(ROOT, "internal.protocol", "internal.state", "internal.server.read")),
			entry("internal.server",
					Set.of(ROOT, "internal.protocol", "internal.state", "internal.transport",
							"internal.transport.guard", "internal.transport.raft", "internal.server.storage",
							"internal.server.raft", "internal.server.write", "internal.server.read",
							"internal.server.liveness", "internal.server.voters", DATABASE)),
			entry("internal.jdbc", Set.of(ROOT, DATABASE, "internal.node")),
			entry("internal.registration", plus(ENGINE, ROOT)));

	private final String base;

	Layers(String base) {
		this.base = base;
	}

	boolean isWiring(JavaClass type) {
		String name = nameOf(type);
		return name.equals("autoconfigure") || name.startsWith("autoconfigure.");
	}

	boolean isApi(JavaClass type) {
		return API.contains(nameOf(type));
	}

	boolean contains(JavaClass type) {
		return type.getPackageName().equals(this.base) || type.getPackageName().startsWith(this.base + ".");
	}

	String nameOf(JavaClass type) {
		return type.getPackageName().equals(this.base) ? ROOT : type.getPackageName().substring(this.base.length() + 1);
	}

	DescribedPredicate<JavaClass> in(String... names) {
		Set<String> wanted = Set.of(names);
		return DescribedPredicate.describe("are in " + String.join(", ", names),
				(type) -> contains(type) && wanted.contains(nameOf(type)));
	}

	DescribedPredicate<JavaClass> api() {
		return DescribedPredicate.describe("are part of the API", (type) -> contains(type) && isApi(type));
	}

	ArchCondition<JavaClass> useOnlyWhatIsBelow() {
		return new ArchCondition<>("use only the packages below their own") {
			@Override
			public void check(JavaClass type, ConditionEvents events) {
				if (isWiring(type)) {
					return;
				}
				// The cluster names its parts.
				Set<String> allowed = (nameOf(type).equals(ROOT) && type.getSimpleName().equals("Cluster")) ? API
						: MAY_USE.get(nameOf(type));
				if (allowed == null) {
					events.add(SimpleConditionEvent.violated(type,
							type.getName() + " is in a package that has no place in the layers"));
					return;
				}
				for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
					JavaClass target = dependency.getTargetClass().getBaseComponentType();
					if (contains(target) && !target.getPackageName().equals(type.getPackageName())
							&& !allowed.contains(nameOf(target)) && !nameOf(target).equals(STATS)
							&& !nameOf(target).equals(CONCURRENT)) {
						events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
					}
				}
			}
		};
	}

	private static Set<String> plus(Set<String> names, String... more) {
		Set<String> all = new HashSet<>(names);
		Stream.of(more).forEach(all::add);
		return Set.copyOf(all);
	}

}

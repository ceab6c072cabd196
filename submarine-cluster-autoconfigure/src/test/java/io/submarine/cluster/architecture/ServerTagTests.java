package io.submarine.cluster.architecture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.submarine.cluster.NotApplied;
import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.annotation.AnnotatedElementUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Keeps {@code mvn verify} quick. A test class of the library that starts a server or
 * opens a port must be tagged, so that it runs only in the full profile.
 */
class ServerTagTests {

	/** Calling a constructor of one of these classes prepares a port or a server. */
	private static final Set<String> SERVERS = Set.of("java.net.ServerSocket", "io.netty.bootstrap.ServerBootstrap",
			"io.submarine.cluster.internal.server.replicated.JRaftClusterServer",
			"io.submarine.cluster.internal.transport.ClusterPort");

	/** Any use of one of these classes opens a port or starts a server. */
	private static final Set<String> STARTERS = Set.of("java.nio.channels.ServerSocketChannel",
			"io.submarine.cluster.testing.FreePorts", "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
			"org.springframework.boot.autoconfigure.EnableAutoConfiguration",
			"org.springframework.boot.autoconfigure.SpringBootApplication");

	/** Any change can make stored data unreadable, so the quick build must open it. */
	private static final String STORED_DATA = "io.submarine.cluster.upgrade.RecordedReleaseTests";

	private static final JavaClasses TESTS = ArchitectureTests.importModulesOf(NotApplied.class, Certificates.class,
			ServerTagTests.class);

	@Test
	void testsThatStartAServerAreTagged() {
		List<String> untagged = TESTS.stream()
			.filter((type) -> type.getSimpleName().endsWith("Tests") && type.isTopLevelClass())
			.filter((type) -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
			// These tests analyze classes without running them.
			.filter((type) -> !type.getPackageName().equals(getClass().getPackageName()))
			.filter((type) -> startsServer(type) && !isTagged(type))
			.map(JavaClass::getName)
			.toList();
		assertThat(untagged).as("Test classes that start a server or open a port without @Tag(\"server\")")
			.containsExactly(STORED_DATA);
	}

	@Test
	void serversAreDetectedThroughTheFixturesOfAllModules() {
		assertThat(startsServer(TESTS.get("io.submarine.cluster.metadata.OneServerMetadataTests"))).isTrue();
		assertThat(startsServer(TESTS.get("io.submarine.cluster.internal.integration.locking.ClusterLockedTests")))
			.isTrue();
		assertThat(startsServer(TESTS.get("io.submarine.cluster.ServerAddressTests"))).isFalse();
	}

	private static boolean isTagged(JavaClass type) {
		return AnnotatedElementUtils.findMergedRepeatableAnnotations(type.reflect(), Tag.class)
			.stream()
			.anyMatch((tag) -> tag.value().equals("server"));
	}

	/** Searches the class, its nested classes, and all test code that they use. */
	private static boolean startsServer(JavaClass test) {
		Deque<JavaClass> pending = new ArrayDeque<>();
		TESTS.stream().filter((type) -> (type.getName() + "$").startsWith(test.getName() + "$")).forEach(pending::add);
		Set<JavaClass> visited = new HashSet<>(pending);
		while (!pending.isEmpty()) {
			JavaClass type = pending.remove();
			if (type.getConstructorCallsFromSelf()
				.stream()
				.anyMatch((call) -> SERVERS.contains(call.getTargetOwner().getName()))
					|| dependencies(type).anyMatch((used) -> STARTERS.contains(used.getName()))) {
				return true;
			}
			dependencies(type).filter((used) -> TESTS.contain(used.getName()) && visited.add(used))
				.forEach(pending::add);
		}
		return false;
	}

	private static Stream<JavaClass> dependencies(JavaClass type) {
		return type.getDirectDependenciesFromSelf().stream().map((dependency) -> dependency.getTargetClass());
	}

}

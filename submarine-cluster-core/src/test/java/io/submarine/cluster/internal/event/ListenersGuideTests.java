package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.event.ListenersGuide.CacheEvicted;
import io.submarine.cluster.internal.event.ListenersGuide.NotePrinted;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that the code in {@code docs/events.md} compiles and works as described. */
class ListenersGuideTests {

	private static final Pattern SNIPPET = Pattern.compile("(?s)```java\n(.*?)```");

	private static final Path SOURCES = Path.of("src/test/java/io/submarine/cluster/internal/event");

	/** The page's complete example, which needs Spring Boot and has a separate test. */
	private static final Path EXAMPLE = Path
		.of("../src/test-docs/src/test/java/io/submarine/docs/events/PriceCache.java");

	@Test
	void documentationSnippetsMatchTheTestedSourceCode() throws IOException {
		String sources = squeeze(Files.readString(SOURCES.resolve("ListenersGuide.java")) + Files.readString(EXAMPLE));
		List<String> snippets = SNIPPET.matcher(Files.readString(Path.of("../docs/events.md")))
			.results()
			.map((MatchResult found) -> squeeze(found.group(1)))
			.toList();
		assertThat(snippets).hasSizeGreaterThan(5).allSatisfy((snippet) -> assertThat(sources).contains(snippet));
	}

	private static String squeeze(String text) {
		return text.replaceAll("\\s+", " ").strip();
	}

	@Test
	void documentedListenerExamplesBehaveAsDescribed() {
		try (TestListeners listeners = new TestListeners();
				AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			context.registerBean(Cluster.class, listeners::cluster);
			context.register(AnnotatedListenerTests.Infrastructure.class, ListenersGuide.class);
			context.refresh();
			ClusterEventListeners registry = context.getBean(ClusterEventListeners.class);
			TestListeners.await().until(() -> registry.positioned("submarine-server").isDone());
			ListenersGuide guide = context.getBean(ListenersGuide.class);
			listeners.other.publish(new CacheEvicted("a"));
			listeners.other.publish(new NotePrinted("empty", 0));
			listeners.other.publish(new NotePrinted("9", 1));
			listeners.other.publish(new NotePrinted("10", 101));
			TestListeners.await().until(() -> guide.caches.equals(Set.of("b")));
			TestListeners.await().until(() -> guide.printed.equals(List.of("9", "10")));
			TestListeners.await().until(() -> guide.log.size() == 2);
			TestListeners.await()
				.until(() -> guide.bills.equals(List.of("0 pages so far", "1 pages so far", "102 pages so far")));
			assertThat(guide.log).containsExactlyInAnyOrder("a by other at revision 1", "10 has 101 pages");
			guide.reload(registry);
			TestListeners.await().until(() -> registry.get("audit").isRunning());
			assertThat(guide.caches).isEmpty();
		}
	}

}

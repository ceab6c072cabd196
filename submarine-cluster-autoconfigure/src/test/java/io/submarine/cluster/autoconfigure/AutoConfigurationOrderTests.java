package io.submarine.cluster.autoconfigure;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.AutoConfigureBefore;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that our auto-configurations cannot change the order of any others. Spring
 * Boot visits the classes by their order and name, and first configures all predecessors
 * of the class that it visits. A class that we name as a predecessor therefore moves
 * forward to our position, where the beans that its conditions need may not exist yet.
 */
class AutoConfigurationOrderTests {

	private static final List<String> OURS = ImportCandidates.load(AutoConfiguration.class, null)
		.getCandidates()
		.stream()
		.filter((name) -> name.startsWith("io.submarine."))
		.toList();

	static List<String> ours() {
		return OURS;
	}

	@ParameterizedTest
	@MethodSource("ours")
	void classWithPredecessorsIsVisitedLast(String name) {
		int order = annotations(name).get(AutoConfigureOrder.class)
			.getValue("value", Integer.class)
			.orElse(AutoConfigureOrder.DEFAULT_ORDER);
		assertThat(order)
			.isEqualTo(predecessors(name).isEmpty() ? AutoConfigureOrder.DEFAULT_ORDER : Ordered.LOWEST_PRECEDENCE);
	}

	/** Such a class is visited together with its successor, whatever its own order is. */
	@ParameterizedTest
	@MethodSource("ours")
	void classThatPrecedesAForeignClassHasNoForeignPredecessor(String name) {
		boolean precedesForeignClass = named(name, AutoConfigureBefore.class).anyMatch((next) -> !OURS.contains(next));
		assertThat(predecessors(name)).filteredOn((predecessor) -> precedesForeignClass).isSubsetOf(OURS);
	}

	/** Returns the direct predecessors, and those of our classes among them. */
	private static Set<String> predecessors(String name) {
		Set<String> result = new TreeSet<>(named(name, AutoConfigureAfter.class).toList());
		OURS.stream()
			.filter((other) -> named(other, AutoConfigureBefore.class).anyMatch(name::equals))
			.forEach(result::add);
		for (String predecessor : List.copyOf(result)) {
			if (OURS.contains(predecessor)) {
				result.addAll(predecessors(predecessor));
			}
		}
		return result;
	}

	private static Stream<String> named(String name, Class<?> relation) {
		MergedAnnotation<?> annotation = annotations(name).get(relation.getName());
		return Stream.concat(Stream.of(annotation.getStringArray("value")),
				Stream.of(annotation.getStringArray("name")));
	}

	private static MergedAnnotations annotations(String name) {
		return MergedAnnotations.from(ClassUtils.resolveClassName(name, null));
	}

}

package io.submarine.cluster.internal.setup;

import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * Registers the native image hints of database mode. They are unconditional, because the
 * mode is chosen at run time.
 */
public final class DatabaseRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("io/submarine/cluster/jdbc/*");
		hints.reflection()
			.registerTypeIfPresent(classLoader, "com.zaxxer.hikari.HikariConfig",
					MemberCategory.ACCESS_DECLARED_FIELDS);
		Stream.of("com.zaxxer.hikari.util.Credentials", "org.springframework.jdbc.datasource.DelegatingDataSource")
			.forEach((type) -> hints.reflection().registerTypeIfPresent(classLoader, type));
	}

}

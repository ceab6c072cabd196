package io.submarine.cluster.internal.check;

import java.util.Map;

import io.submarine.cluster.ClusterStartException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

class SupportedLibrariesTests {

	private static void assertRefused(ThrowingCallable check, String reason) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(check).withMessageContaining(reason);
	}

	@Test
	void unsupportedSpringBootOrNettyVersionIsRejected() {
		assertRefused(() -> SupportedLibraries.checkBoot("3.5.16"),
				"requires Spring Boot 4, but the application uses Spring Boot 3.5.16");
		assertRefused(
				() -> SupportedLibraries
					.checkNetty(new FilteredClassLoader(new ClassPathResource("io/netty/channel/IoHandler.class"))),
				"requires Netty 4.2");
	}

	@Test
	void mismatchedOrOutdatedGrpcModulesAreRejected() {
		assertRefused(() -> SupportedLibraries.checkGrpc(Map.of("grpc-core", "1.75.0", "grpc-netty", "1.84.1")),
				"grpc-core=1.75.0");
		assertRefused(() -> SupportedLibraries.checkGrpc(Map.of("grpc-core", "1.74.0")), "1.75 or later");
		assertThatNoException()
			.isThrownBy(() -> SupportedLibraries.checkGrpc(Map.of("grpc-core", "1.84.0", "grpc-netty", "1.84.1")));
	}

	@Test
	void versionsOfGrpcAreReadFromItsJars() {
		assertThat(SupportedLibraries.grpcVersions()).containsOnlyKeys("grpc-api", "grpc-core", "grpc-netty")
			.allSatisfy((module, version) -> assertThat(version).startsWith("1."));
	}

	@Test
	void protobufVersionThatLacksARequiredClassIsRejected() {
		assertRefused(() -> SupportedLibraries.checkProtobuf(() -> {
			throw new NoClassDefFoundError("GeneratedMessageV3");
		}), "protobuf-java that the application uses. Cause: java.lang.NoClassDefFoundError: GeneratedMessageV3");
	}

}

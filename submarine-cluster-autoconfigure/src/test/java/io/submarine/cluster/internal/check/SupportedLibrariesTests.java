package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.submarine.cluster.ClusterStartException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.io.ClassPathResource;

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
	void mergedJarThatHasLostAServiceProviderIsRejected(@TempDir Path merged) throws IOException {
		Path services = Files.createDirectories(merged.resolve("META-INF/services"));
		for (Map.Entry<String, String> service : SupportedLibraries.PROVIDERS.entrySet()) {
			Files.writeString(services.resolve(service.getKey()), service.getValue());
		}
		Files.writeString(services.resolve("com.alipay.sofa.jraft.rpc.RaftRpcFactory"), "com.example.OtherProvider");
		try (URLClassLoader loader = new URLClassLoader(new URL[] { merged.toUri().toURL() }, null)) {
			assertRefused(() -> SupportedLibraries.checkServiceFiles(loader),
					"no file META-INF/services/com.alipay.sofa.jraft.rpc.RaftRpcFactory on the class path lists");
		}
		assertThatNoException().isThrownBy(() -> SupportedLibraries.checkServiceFiles(getClass().getClassLoader()));
	}

	@Test
	void protobufVersionThatLacksARequiredClassIsRejected() {
		assertRefused(() -> SupportedLibraries.checkProtobuf(() -> {
			throw new NoClassDefFoundError("GeneratedMessageV3");
		}), "protobuf-java that the application uses. Cause: java.lang.NoClassDefFoundError: GeneratedMessageV3");
	}

}

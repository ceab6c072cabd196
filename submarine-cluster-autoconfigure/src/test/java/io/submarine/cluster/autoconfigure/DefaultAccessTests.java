package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/**
 * Verifies that other users of the machine have no access if security is not configured.
 * A separate home directory stands for each user.
 */
@Tag("server")
class DefaultAccessTests {

	@TempDir
	private Path directory;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onlyClientsOfTheSameUserCanUseALoopbackPort(boolean listed) {
		user("owner", "submarine.server.addr=" + (listed ? "127.0.0.1:" + FreePorts.next() : "")).run((server) -> {
			Cluster cluster = server.getBean(Cluster.class);
			cluster.metadata().put("token", "private");
			assertThat(Files.exists(this.directory.resolve("owner/.submarine-cluster/secret"))).isEqualTo(listed);
			for (String mode : List.of("auto", "none")) {
				clientOf(cluster, "other")
					.withPropertyValues("submarine.cluster.security.mode=" + mode,
							"submarine.cluster.operation-timeout=2s")
					.run((other) -> assertThatExceptionOfType(NotAppliedException.class)
						.isThrownBy(() -> other.getBean(Cluster.class).metadata().put("token", "forged")));
			}
			clientOf(cluster, "owner").withPropertyValues("submarine.cluster.operation-timeout=30s")
				.run((own) -> assertThat(own.getBean(Cluster.class).metadata().get("token", String.class))
					.contains("private"));
		});
	}

	@Test
	void onlyASingleInstanceWorksWithoutAWritableHomeAndClosesConnectionsUntilItHasOne() throws IOException {
		Path home = Files.createFile(this.directory.resolve("homeless"));
		ApplicationContextRunner homeless = user("homeless", "submarine.cluster.data-dir=" + this.directory);
		homeless.withPropertyValues("submarine.server.addr=127.0.0.1:" + FreePorts.next())
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("a generated secret cannot be stored"));
		homeless.run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			assertThatIOException().isThrownBy(() -> shakeHands(cluster))
				.isNotInstanceOf(SocketTimeoutException.class)
				.withMessageNotContaining("PKIX");
			cluster.metadata().put("still", "working");
			Files.delete(home);
			assertThatIOException().isThrownBy(() -> shakeHands(cluster))
				.withCauseInstanceOf(CertificateException.class);
		});
	}

	private static void shakeHands(Cluster cluster) throws IOException {
		int port = cluster.server().orElseThrow().address().port();
		try (SSLSocket socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket("127.0.0.1", port)) {
			socket.setSoTimeout(30_000);
			socket.startHandshake();
		}
	}

	@Test
	@DisabledOnOs(OS.WINDOWS)
	void newAndExistingFilesAreAccessibleOnlyToTheirOwner() throws IOException {
		ApplicationContextRunner server = user("owner", "submarine.server.addr=127.0.0.1:" + FreePorts.next());
		server.run((context) -> context.getBean(Cluster.class).metadata().put("kept", 1));
		Path root = this.directory.resolve("owner/.submarine-cluster");
		assertThat(filesIn(root)).hasSizeGreaterThan(5).allSatisfy(DefaultAccessTests::assertOwnerOnly);

		List<Path> files = filesIn(root).stream()
			.filter((file) -> file.endsWith("secret") || file.toString().contains("127.0.0.1"))
			.toList();
		for (Path file : files) {
			Files.setPosixFilePermissions(file,
					PosixFilePermissions.fromString(Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--"));
		}
		server.run((context) -> assertThat(context.getBean(Cluster.class).metadata().get("kept", Integer.class))
			.contains(1));
		assertThat(filesIn(root)).allSatisfy(DefaultAccessTests::assertOwnerOnly);
	}

	private static List<Path> filesIn(Path root) throws IOException {
		try (Stream<Path> files = Files.walk(root)) {
			return files.toList();
		}
	}

	private static void assertOwnerOnly(Path file) throws IOException {
		assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).as("%s", file)
			.isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
	}

	private ApplicationContextRunner clientOf(Cluster cluster, String user) {
		return user(user, "submarine.server.addr=" + cluster.server().orElseThrow().address(),
				"submarine.cluster.role=client", "submarine.cluster.startup-timeout=0");
	}

	private ApplicationContextRunner user(String name, String... properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withSystemProperties("user.home=" + this.directory.resolve(name))
			.withPropertyValues(properties);
	}

}

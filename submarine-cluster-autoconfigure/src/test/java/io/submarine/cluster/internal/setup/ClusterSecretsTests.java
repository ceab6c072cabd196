package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Verifies that only text that is meant as a secret becomes a secret. */
class ClusterSecretsTests {

	private static final String PROPERTY = "submarine.cluster.security.secret";

	private static final String OLD = "q1Zk0m9X+uJd7Yt3bW5c/R8aLhN2eVf6GsP4oIxTyE0=";

	private static final String NEW = "//7nB2vKp0sD4hQe9LwC1zXa6MfUj3RgT8yHiO5kNdc=";

	@TempDir
	Path directory;

	private long nanos;

	@Test
	void atMostEightSecretsAreAccepted() {
		String[] secrets = IntStream.range(0, 9).mapToObj((i) -> i + OLD).toArray(String[]::new);
		fromProperty(Arrays.copyOf(secrets, 8));
		assertThatIllegalArgumentException().isThrownBy(() -> fromProperty(secrets))
			.withMessageContaining("9 secrets are configured, but between 1 and 8");
	}

	@Test
	void commentsBlankLinesAndByteOrderMarksInTheFileAreIgnored() throws IOException {
		assertThat(fromFile("\uFEFF# Ansible managed\r\n\r\n  #" + OLD + "\r\n\uFEFF" + NEW + " \r\n").get())
			.containsExactly(NEW);
	}

	@Test
	void fileThatContainsOnlyCommentsIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> fromFile("# Ansible managed\n#" + OLD))
			.withMessageContaining("contains no secret");
	}

	@ParameterizedTest
	@ValueSource(strings = { "; managed by Puppet", ";" + OLD, "//" + OLD, NEW + " # since March",
			"<!--generated-file-->", "-----BEGIN PRIVATE KEY-----", "----------cluster-secrets----------",
			"================", "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx", "[cluster-secrets]", "cluster-secrets-list:",
			"PROFILES_ACTIVE=production", "PRODUCTION_CLUSTER_SHARED_SECRET=", "$ANSIBLE_VAULT;1.1;AES256",
			"{\"errors\":[\"forbidden\"]}", "cat: secret: No such file or directory", "${CLUSTER_SECRET}",
			"production-${CLUSTER_SECRET}", "$cluster_secret_value", "\"$(cat-the-secret)\"", "{{.Values.secret}}",
			"%CLUSTER_SECRET%", "@cluster.shared.secret@", "__PRODUCTION_CLUSTER_SHARED_SECRET__",
			"<insert-secret-here>", "changeme-before-going-to-production", "your-production-cluster-secret-here",
			"op://production/cluster/secret", "file:/run/secrets/cluster", "/run/secrets/production/shop-cluster",
			"\u200B# Ansible managed", "short", "mysecretpassword", "submarine-cluster-secret",
			"q1Zk0m9XuJd7Yt3bW5cR8aLhN2eVf6G" })
	void weakOrMalformedSecretIsRejectedWithoutAppearingInTheErrorMessage(String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> fromFile(NEW + "\n\n" + text))
			.withMessageStartingWith("Line 3 of the secret file " + file())
			.withMessageNotContaining(text);
		assertThatIllegalArgumentException().isThrownBy(() -> fromProperty(NEW, text))
			.withMessageStartingWith("Element 2 of the list " + PROPERTY)
			.withMessageNotContaining(text);
	}

	@ParameterizedTest
	@ValueSource(strings = { "#" + OLD, "#{ClusterSharedSecret}", OLD + "\n" + NEW })
	void propertyCannotContainCommentsOrSeveralLines(String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> fromProperty(text))
			.withMessageStartingWith("The value of " + PROPERTY + " contains a space or another character");
	}

	@Test
	void trailingNewlineIsNotPartOfTheSecretInTheProperty() {
		assertThat(fromProperty(NEW + "\n").get()).containsExactly(NEW);
	}

	@Test
	void trailingCommaInThePropertyIsIgnored() {
		assertThat(fromProperty(NEW, "").get()).containsExactly(NEW);
	}

	@Test
	void randomSecretsInTheUsualEncodingsAreAccepted() {
		Random random = new Random(1);
		byte[] bytes = new byte[32];
		for (int i = 0; i < 10_000; i++) {
			random.nextBytes(bytes);
			assertThat(List.of(Base64.getEncoder().encodeToString(bytes), HexFormat.of().formatHex(bytes),
					Base64.getUrlEncoder().withoutPadding().encodeToString(bytes),
					UUID.nameUUIDFromBytes(bytes).toString()))
				.allMatch((secret) -> SecretFormat.problem(secret) == null);
		}
	}

	@Test
	void fileInUtf16IsRejected() throws IOException {
		Files.writeString(file(), NEW, StandardCharsets.UTF_16LE);
		assertThatIllegalArgumentException().isThrownBy(this::load).withMessageContaining("must be UTF-8 text");
	}

	@Test
	void oversizedFileIsRejectedInsteadOfBeingTruncated() {
		assertThatIllegalArgumentException().isThrownBy(() -> fromFile("#".repeat(16_360) + "\n" + NEW))
			.withMessageContaining("larger than the limit");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void reloadAppliesOnlyValidSecretFilesAndLogsEachChangeOnce(CapturedOutput log) throws IOException {
		ClusterSecrets secrets = fromFile(OLD);
		assertThat(reload(secrets, OLD + "\n" + NEW)).containsExactly(OLD, NEW);
		assertThat(reload(secrets, OLD + "\n" + NEW)).containsExactly(OLD, NEW);
		assertThat(reload(secrets, "; Ansible managed\n" + NEW)).containsExactly(OLD, NEW);
		assertThat(reload(secrets, "; Ansible managed\n" + NEW)).containsExactly(OLD, NEW);
		assertThat(reload(secrets, "#" + OLD + "\n" + NEW)).containsExactly(NEW);
		assertThat(log.getAll()).containsOnlyOnce("Number of shared secrets in use: 2")
			.containsOnlyOnce("The previous secrets remain in use. Cause: Line 1 of the secret file")
			.containsOnlyOnce("Reloaded the secret file " + file() + ". Number of shared secrets in use: 1")
			.doesNotContain(OLD, NEW);
	}

	private List<String> reload(ClusterSecrets secrets, String content) throws IOException {
		Files.writeString(file(), content);
		this.nanos += TimeUnit.SECONDS.toNanos(1);
		return secrets.get();
	}

	private ClusterSecrets fromFile(String content) throws IOException {
		Files.writeString(file(), content);
		return load();
	}

	private ClusterSecrets load() {
		return new ClusterSecrets(PROPERTY, List.of(), file(), () -> this.nanos);
	}

	private ClusterSecrets fromProperty(String... values) {
		return new ClusterSecrets(PROPERTY, List.of(values), null, () -> this.nanos);
	}

	private Path file() {
		return this.directory.resolve("secret");
	}

}

package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class JRaftVersionTests {

	@Test
	void jraftVersionUsedByTheBuildIsAccepted() {
		assertThatNoException()
			.isThrownBy(() -> JRaftVersion.check(getClass().getClassLoader(), ClusterName.SUBMARINE, null));
	}

	@Test
	void untestedJRaftVersionIsRejectedUnlessExplicitlyAllowed(@TempDir Path folder) throws IOException {
		try (URLClassLoader loader = new URLClassLoader(new URL[] { folder.toUri().toURL() }, null)) {
			assertThatThrownBy(() -> JRaftVersion.check(loader, ClusterName.SUBMARINE, null))
				.hasMessageContaining("is unknown");
			Path description = folder.resolve(JRaftVersion.DESCRIPTION);
			Files.createDirectories(description.getParent());
			Files.writeString(description, "version=1.4.0");

			assertThatExceptionOfType(ClusterStartException.class)
				.isThrownBy(() -> JRaftVersion.check(loader, ClusterName.SUBMARINE, "1.4.2"))
				.satisfies((ex) -> assertThat(ex.action()).contains("submarine.cluster.untested-jraft-version=1.4.0"));
			assertThatNoException().isThrownBy(() -> JRaftVersion.check(loader, ClusterName.SUBMARINE, "1.4.0"));
		}
	}

}

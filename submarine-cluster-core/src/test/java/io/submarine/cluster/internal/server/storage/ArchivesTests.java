package io.submarine.cluster.internal.server.storage;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.server.storage.Archives.Content;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

class ArchivesTests {

	/**
	 * Each letter adds an archive with no application data, with application data, or
	 * with the only copy. A hyphen replaces files that need no archive.
	 */
	@ParameterizedTest
	@CsvSource({ "nnn, 2", "aaa, 2", "ooo, 2", "ann, 02", "onn, 02", "oaa, 02", "oanan, 034", "oano, 3", "na, 1",
			"n-, 0" })
	void archiveIsDisplacedOnlyByANewerOneThatIsAtLeastAsValuable(String added, String kept, @TempDir Path root) {
		for (int i = 0; i < added.length(); i++) {
			File archive = root.resolve("before-20300101T000000Z-" + i).toFile();
			int content = "nao".indexOf(added.charAt(i));
			Archives.add(root, (content < 0) ? Content.ONLY_COPY : List.of(Content.values()).get(content),
					() -> assertThatNoException().isThrownBy(() -> {
						if (content >= 0) {
							Archives.moveMarker(root, Files.createDirectory(archive.toPath()));
						}
					}));
			assertThat(content < 0 || archive.setLastModified(10_000L * (i + 1))).isTrue();
		}
		assertThat(Stream.of(root.toFile().list()).map((name) -> name.substring(name.length() - 1)))
			.containsExactlyInAnyOrder(kept.split("", kept.length()));
	}

}

package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that corrupt identity and Raft metadata files are either read exactly as they
 * were written, or rejected.
 */
class SmallFilesFuzzTests {

	private static final IdentityFile IDENTITY = new IdentityFile("test", new ServerAddress("127.0.0.1", 1), 5, 6,
			List.of(3L, 4L), List.of(new PeerId("127.0.0.1", 1, 5)), true);

	private static final RaftMetaFile VOTE = new RaftMetaFile(5, 7, new PeerId("127.0.0.1", 1));

	@TempDir
	private Path folder;

	@Test
	void corruptIdentityOrVoteFileIsEitherRejectedOrReadAsWritten() throws IOException {
		IDENTITY.write(this.folder);
		damaged(IdentityFile.NAME, IdentityFile::read, IDENTITY);
		VOTE.write(this.folder);
		damaged(RaftMetaFile.NAME, RaftMetaFile::read, VOTE);
	}

	private void damaged(String name, Function<Path, Object> read, Object written) throws IOException {
		Path file = this.folder.resolve(name);
		Fuzz.run(List.of(Files.readAllBytes(file)), (input) -> {
			Files.write(file, input);
			try {
				assertThat(read.apply(this.folder)).isEqualTo(written);
			}
			catch (ServerStartException ex) {
				assertThat(ex).hasMessageContaining(file.toString());
			}
		});
	}

	/** In this test, the checksum is valid but one property has a random value. */
	@Test
	void randomPropertyValueIsEitherParsedOrRejectedWithTheFileName() throws IOException {
		IDENTITY.write(this.folder);
		wrong(IdentityFile.NAME, IdentityFile::read);
		VOTE.write(this.folder);
		wrong(RaftMetaFile.NAME, RaftMetaFile::read);
	}

	private void wrong(String name, Function<Path, Object> read) throws IOException {
		Path file = this.folder.resolve(name);
		Map<String, String> right = CheckedProperties.read(file);
		for (String property : right.keySet()) {
			Fuzz.run(List.of(right.get(property).getBytes(StandardCharsets.UTF_8)), (input) -> {
				Map<String, String> properties = new LinkedHashMap<>(right);
				properties.put(property, new String(input, StandardCharsets.UTF_8));
				CheckedProperties.write(file, properties);
				try {
					assertThat(read.apply(this.folder)).isNotNull();
				}
				catch (ServerStartException ex) {
					assertThat(ex).hasMessageContaining(file.toString());
				}
			});
		}
	}

}

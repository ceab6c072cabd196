package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Manages class data sharing archives, which halve the startup time of a JVM. Each
 * archive is created only once, even if several JVMs run tests in parallel.
 */
final class ClassArchive {

	static final Duration LIMIT = Duration.ofMinutes(3);

	private static final Path FOLDER = Path.of("target/archives").toAbsolutePath();

	private static final String CLASSES = "classes.jsa";

	private ClassArchive() {
	}

	/**
	 * Finds an archive or makes it.
	 * @param sources the jars and folders that it is made of
	 * @param maker makes it in the folder that it is given
	 * @return its folder
	 */
	static synchronized Path folder(List<Path> sources, Consumer<Path> maker) {
		try {
			Path folder = Files.createDirectories(FOLDER).resolve(checksum(sources));
			try (FileChannel lock = FileChannel.open(folder.resolveSibling(folder.getFileName() + ".lock"),
					StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
				var _ = lock.lock();
				if (!Files.exists(folder.resolve(CLASSES))) {
					FileSystemUtils.deleteRecursively(folder);
					maker.accept(Files.createDirectory(folder));
				}
				return folder;
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String checksum(List<Path> sources) throws IOException {
		CRC32 checksum = new CRC32();
		for (Path source : sources) {
			try (Stream<Path> files = Files.walk(source)) {
				for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
					checksum.update(Files.readAllBytes(file));
				}
			}
		}
		return Long.toHexString(checksum.getValue());
	}

	static String use(Path folder) {
		return "-XX:SharedArchiveFile=" + folder.resolve(CLASSES);
	}

	/**
	 * Runs a server, which writes the archive when it ends.
	 * @param folder where
	 * @param command what runs it
	 * @param started what it prints when it has loaded its classes
	 */
	static void write(Path folder, List<String> command, String started) {
		List<String> writing = new ArrayList<>(command);
		writing.add(1, "-XX:ArchiveClassesAtExit=" + folder.resolve(CLASSES));
		Path log = folder.resolve("classes.log");
		OwnedProcess server = OwnedProcess.start(writing, folder, log);
		await("a server").atMost(LIMIT).until(() -> !server.isAlive() || text(log).contains(started));
		assertThat(server.isAlive()).as(() -> "it runs; it wrote " + text(log)).isTrue();
		assertThat(server.terminate(LIMIT)).as("it ended").isTrue();
		assertThat(folder.resolve(CLASSES)).exists();
	}

	private static String text(Path log) {
		try {
			return Files.readString(log);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}

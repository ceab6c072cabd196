package io.submarine.cluster.testing;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.support.file.RetryingFiles;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs production code on real files, and determines what a power failure could leave of
 * them. The content of a file and each directory entry are durable only after their own
 * fsync, and everything else can be lost in any order.
 * <p>
 * This file system finds changes by scanning its directory, so it also sees what JRaft
 * and the Raft log write through {@code java.io}. It sees only the fsyncs of the library.
 * The power fails before each fsync and after the last step. That covers all other points
 * in time, because their changes are a subset of the changes before the next fsync.
 * Writes are lost as a whole. {@code RaftLogCrashTests} also tears them.
 */
public final class SimulatedDisk extends ForwardingFileSystem {

	private final Path directory;

	private final DiskHistory history;

	/** Whether changes are recorded, which is unnecessary after the last failure. */
	private final boolean recording;

	private final List<Step> steps = new ArrayList<>();

	private SimulatedDisk(Path directory, Map<String, ByteString> image, DiskHistory history, boolean recording)
			throws IOException {
		this.directory = Files.createDirectory(directory);
		this.history = history;
		this.recording = recording;
		for (Map.Entry<String, ByteString> file : image.entrySet()) {
			if (file.getKey().endsWith("/")) {
				Files.createDirectory(directory.resolve(file.getKey()));
			}
			else {
				Files.write(directory.resolve(file.getKey()), file.getValue().toByteArray());
			}
		}
	}

	/**
	 * Creates an empty disk.
	 * @param temporary an empty directory for the disk and its copies
	 * @return the disk
	 */
	public static SimulatedDisk in(Path temporary) throws IOException {
		return new SimulatedDisk(temporary.toRealPath().resolve("disk"), Map.of(), new DiskHistory(), true);
	}

	public Path root() {
		return wrap(this.directory);
	}

	/** Makes everything durable, so that the setup of a test adds no outcomes. */
	public synchronized void syncAll() throws IOException {
		scan();
		this.history.syncAll();
	}

	/**
	 * Runs an operation, and returns the size of a file at each of its fsyncs.
	 * @param file the path of the file, relative to the root
	 * @param operation the operation
	 * @return the sizes in bytes
	 */
	public List<Integer> sizesAtFsync(String file, Operation operation) throws Exception {
		return recordSteps(operation).stream()
			.filter((step) -> step.name().equals(beforeFsync(Path.of(file))))
			.map((step) -> step.history().visibleImage().get(file).size())
			.toList();
	}

	/**
	 * Runs an operation, and verifies that a restart after a power failure at any step
	 * finds one of the given states, and finds the last one once the operation has
	 * returned.
	 * @param operation the operation
	 * @param restart starts from the files that are left, and describes its state
	 * @param states the state before the operation, followed by the later states
	 */
	public void verifyPowerFailures(Operation operation, Restart restart, String... states) throws Exception {
		new Verification(restart, List.of(states)).run(operation, false);
	}

	/**
	 * Like {@link #verifyPowerFailures}, but also kills the process at each step. The
	 * restarted process sees changes that are not durable, and may act on them. The state
	 * that it finds must therefore survive a later power failure.
	 * @param operation the operation
	 * @param restart starts from the files that are left, and describes its state
	 * @param states the state before the operation, followed by the later states
	 */
	public void verifyCrashes(Operation operation, Restart restart, String... states) throws Exception {
		new Verification(restart, List.of(states)).run(operation, true);
	}

	private List<Step> recordSteps(Operation operation) throws Exception {
		this.steps.clear();
		operation.run();
		addStep("after the last step");
		return List.copyOf(this.steps);
	}

	private synchronized void addStep(String name) throws IOException {
		scan();
		this.steps.add(new Step(name, this.history.copy()));
	}

	private static String beforeFsync(Path relative) {
		return "before the fsync of '%s'".formatted(relative);
	}

	@Override
	FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
		// FileSync is the only class that opens a file without the option CREATE.
		if (options.contains(StandardOpenOption.CREATE)) {
			return super.open(path, options, attributes);
		}
		if (!Files.exists(path)) {
			throw new NoSuchFileException(path.toString());
		}
		return new FsyncOnlyChannel() {

			@Override
			public void force(boolean metadata) throws IOException {
				fsync(path.normalize());
			}

		};
	}

	private synchronized void fsync(Path path) throws IOException {
		if (this.recording && path.startsWith(this.directory)) {
			addStep(beforeFsync(this.directory.relativize(path)));
			this.history.fsync(node(path));
		}
	}

	@Override
	synchronized void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
		scan();
		super.createDirectory(path, attributes);
		scan();
	}

	@Override
	synchronized void delete(Path path) throws IOException {
		super.delete(path);
		scan();
	}

	@Override
	synchronized void move(Path source, Path target, CopyOption... options) throws IOException {
		scan();
		String suffix = Files.isDirectory(source) ? "/" : "";
		super.move(source, target, options);
		if (this.recording) {
			this.history.rename(node(source.getParent()), source.getFileName() + suffix, node(target.getParent()),
					target.getFileName() + suffix);
		}
	}

	/**
	 * Reports the same modification time for all files. The name of an archive depends on
	 * such a time, which must not change when this class copies the disk.
	 */
	@Override
	<A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
			throws IOException {
		A attributes = super.readAttributes(path, type, options);
		return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { type },
				(proxy, method, arguments) -> method.getName().equals("lastModifiedTime") ? FileTime.fromMillis(0)
						: method.invoke(attributes, arguments)));
	}

	private int node(Path path) {
		return path.equals(this.directory) ? DiskHistory.ROOT
				: this.history.entries(node(path.getParent())).get(name(path.toFile()));
	}

	private static String name(File file) {
		return file.getName() + (file.isDirectory() ? "/" : "");
	}

	private void scan() throws IOException {
		if (this.recording) {
			scan(this.directory, DiskHistory.ROOT);
		}
	}

	private void scan(Path path, int directory) throws IOException {
		Set<String> names = new TreeSet<>();
		for (File file : path.toFile().listFiles()) {
			names.add(name(file));
		}
		Map<String, Integer> vanished = this.history.entries(directory);
		vanished.keySet().removeAll(names);
		for (String name : names) {
			Integer known = this.history.entries(directory).get(name);
			int node = (known != null) ? known : appeared(directory, name, vanished);
			Path file = path.resolve(name);
			if (name.endsWith("/")) {
				scan(file, node);
			}
			else {
				// An empty file is not opened, because it may be a lock file.
				this.history.write(node,
						(Files.size(file) == 0) ? ByteString.EMPTY : ByteString.copyFrom(Files.readAllBytes(file)));
			}
		}
		vanished.keySet().forEach((name) -> this.history.delete(directory, name));
	}

	/**
	 * Records a new name and returns its node. If a directory appears while another one
	 * vanishes, JRaft has renamed its newest snapshot.
	 */
	private int appeared(int directory, String name, Map<String, Integer> vanished) {
		String renamed = vanished.keySet()
			.stream()
			.filter((old) -> old.endsWith("/") && name.endsWith("/"))
			.max(Comparator.comparing(vanished::get))
			.orElse(null);
		if (renamed == null) {
			return this.history.create(directory, name);
		}
		this.history.rename(directory, renamed, directory, name);
		return vanished.remove(renamed);
	}

	/** An operation that changes the files of the disk. */
	public interface Operation {

		void run() throws Exception;

	}

	/** Starts from the files of a disk, and describes the state that it has found. */
	public interface Restart {

		String run(Path root) throws Exception;

	}

	private record Step(String name, DiskHistory history) {
	}

	private final class Verification {

		private final Restart restart;

		private final List<String> states;

		/** Most images occur at several steps, and one restart is enough for each. */
		private final Map<Map<String, ByteString>, String> found = new HashMap<>();

		Verification(Restart restart, List<String> states) {
			this.restart = restart;
			this.states = states;
		}

		void run(Operation operation, boolean kill) throws Exception {
			scan();
			verify(SimulatedDisk.this.history.visibleImage(), "before the operation", this.states.subList(0, 1));
			List<Step> recorded = recordSteps(operation);
			for (int index = 0; index < recorded.size(); index++) {
				Step step = recorded.get(index);
				List<String> allowed = (index < recorded.size() - 1) ? this.states
						: this.states.subList(this.states.size() - 1, this.states.size());
				for (Map<String, ByteString> image : step.history().imagesAfterPowerFailure(step.history().size())) {
					verify(image, step.name(), allowed);
				}
				if (kill) {
					verifyKill(step, allowed);
				}
			}
		}

		/**
		 * Restarts a killed process, and then loses the changes that the killed process
		 * has not fsynced.
		 */
		private void verifyKill(Step killed, List<String> allowed) throws Exception {
			SimulatedDisk disk = new SimulatedDisk(SimulatedDisk.this.directory.resolveSibling("killed"),
					killed.history().visibleImage(), killed.history().copy(), true);
			String seen = this.restart.run(disk.root());
			assertThat(seen).as("State after a kill %s", killed.name()).isIn(allowed);
			String context = " of the restart after a kill " + killed.name();
			for (Step step : disk.steps) {
				Set<Map<String, ByteString>> images = step.history().imagesAfterPowerFailure(killed.history().size());
				images.remove(step.history().visibleImage());
				for (Map<String, ByteString> image : images) {
					verify(image, step.name() + context, allowed);
				}
			}
			disk.scan();
			Set<Map<String, ByteString>> images = disk.history.imagesAfterPowerFailure(killed.history().size());
			images.add(disk.history.durableImage());
			for (Map<String, ByteString> image : images) {
				verify(image, "at the end" + context, List.of(seen));
			}
			RetryingFiles.deleteRecursively(disk.directory);
		}

		private void verify(Map<String, ByteString> image, String step, List<String> allowed) throws IOException {
			if (!this.found.containsKey(image)) {
				Path copy = SimulatedDisk.this.directory.resolveSibling("restarted");
				SimulatedDisk disk = new SimulatedDisk(copy, image, new DiskHistory(), false);
				try {
					this.found.put(image, this.restart.run(disk.root()));
				}
				catch (Exception ex) {
					throw new AssertionError("The restart failed after " + describe(image, step), ex);
				}
				RetryingFiles.deleteRecursively(copy);
			}
			if (!allowed.contains(this.found.get(image))) {
				throw new AssertionError("The restart found '%s' instead of one of %s after %s"
					.formatted(this.found.get(image), allowed, describe(image, step)));
			}
		}

		private static String describe(Map<String, ByteString> image, String step) {
			StringBuilder text = new StringBuilder("a power failure " + step + ", which left these files:");
			image.forEach((file, content) -> text.append("%n%8s %s".formatted(content.size(), file)));
			return text.toString();
		}

	}

}

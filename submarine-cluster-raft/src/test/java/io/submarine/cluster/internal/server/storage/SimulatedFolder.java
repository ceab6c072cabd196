package io.submarine.cluster.internal.server.storage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A file system that promises no more than POSIX. When the power is lost, each sector,
 * length and name that was not fsynced is either old or new, independently of the others.
 * After a failed fsync, the changes stay readable, but no later fsync writes them.
 */
final class SimulatedFolder implements LogDirectory {

	static final int SECTOR = 512;

	private static final byte[] ZEROS = new byte[SECTOR];

	private final Map<String, File> names = new TreeMap<>();

	private Map<String, File> syncedNames = new TreeMap<>();

	private final List<Consumer<Map<String, File>>> unsyncedNames = new ArrayList<>();

	/** Called before each change. If this hook throws, the change fails. */
	Step before = (step) -> {
	};

	/** Called before each read. If this hook throws, the read fails. */
	Step beforeRead = (step) -> {
	};

	/** A write beyond this length is written in part, and fails. */
	long maxLength = Long.MAX_VALUE;

	/** Whether each read returns data with a flipped bit. */
	boolean decayed;

	/**
	 * What is on disk after a loss of power.
	 * @param written asked once for each change that was not fsynced
	 */
	SimulatedFolder afterPowerLoss(BooleanSupplier written) {
		Map<String, File> found = new TreeMap<>(this.syncedNames);
		this.unsyncedNames.stream()
			.filter((change) -> written.getAsBoolean())
			.forEach((change) -> change.accept(found));
		SimulatedFolder disk = new SimulatedFolder();
		disk.maxLength = this.maxLength;
		Map<File, File> copies = new HashMap<>();
		found.forEach((name, file) -> disk.names.put(name,
				copies.computeIfAbsent(file, (key) -> file.afterPowerLoss(disk, written))));
		disk.syncedNames = new TreeMap<>(disk.names);
		return disk;
	}

	SimulatedFolder copy() {
		return afterPowerLoss(() -> true);
	}

	byte[] content(String name) throws IOException {
		Handle file = open(name);
		byte[] content = new byte[(int) file.length()];
		file.read(0, content);
		return content;
	}

	void replace(String name, byte[] content) throws IOException {
		delete(name);
		Handle file = create(name);
		file.write(0, content, content.length);
		file.fsync();
		fsync();
	}

	@Override
	public Path path(String name) {
		return Path.of("log", name);
	}

	@Override
	public List<String> names() {
		return List.copyOf(this.names.keySet());
	}

	@Override
	public Handle open(String name) throws IOException {
		if (!this.names.containsKey(name)) {
			throw new NoSuchFileException(name);
		}
		return this.names.get(name);
	}

	@Override
	public Handle create(String name) throws IOException {
		this.before.run("create");
		if (this.names.containsKey(name)) {
			throw new FileAlreadyExistsException(name);
		}
		File file = new File(this);
		file.overwritten = name.equals(LogEnd.NAME);
		change((folder) -> folder.put(name, file));
		return file;
	}

	@Override
	public void rename(String from, String to) throws IOException {
		this.before.run("rename");
		File file = Objects.requireNonNull(this.names.get(from));
		change((folder) -> {
			folder.remove(from);
			folder.put(to, file);
		});
	}

	@Override
	public void delete(String name) throws IOException {
		this.before.run("delete");
		if (this.names.containsKey(name)) {
			change((folder) -> folder.remove(name));
		}
	}

	private void change(Consumer<Map<String, File>> change) {
		change.accept(this.names);
		this.unsyncedNames.add(change);
	}

	@Override
	public void fsync() throws IOException {
		this.before.run("fsync folder");
		this.syncedNames = new TreeMap<>(this.names);
		this.unsyncedNames.clear();
	}

	interface Step {

		void run(String step) throws IOException;

	}

	/** Sectors are never changed in place, and those that are missing hold zeros. */
	private static final class File implements Handle {

		private final SimulatedFolder folder;

		private final Map<Long, byte[]> sectors = new HashMap<>();

		private final Map<Long, byte[]> syncedSectors = new HashMap<>();

		private final TreeSet<Long> dirty = new TreeSet<>();

		private long length;

		private long syncedLength;

		private boolean overwritten;

		File(SimulatedFolder folder) {
			this.folder = folder;
		}

		File afterPowerLoss(SimulatedFolder disk, BooleanSupplier written) {
			File file = new File(disk);
			file.sectors.putAll(this.syncedSectors);
			this.dirty.stream()
				.filter((sector) -> written.getAsBoolean())
				.forEach((sector) -> file.sectors.put(sector, this.sectors.get(sector)));
			file.syncedSectors.putAll(file.sectors);
			file.length = (this.length == this.syncedLength || written.getAsBoolean()) ? this.length
					: this.syncedLength;
			file.syncedLength = file.length;
			return file;
		}

		@Override
		public long length() {
			return this.length;
		}

		@Override
		public void read(long offset, byte[] bytes) throws IOException {
			this.folder.beforeRead.run("read");
			if (offset + bytes.length > this.length) {
				throw new EOFException();
			}
			for (int done = 0; done < bytes.length;) {
				int at = (int) ((offset + done) % SECTOR);
				int size = Math.min(SECTOR - at, bytes.length - done);
				System.arraycopy(this.sectors.getOrDefault((offset + done) / SECTOR, ZEROS), at, bytes, done, size);
				done += size;
			}
			if (this.folder.decayed) {
				bytes[bytes.length / 2] ^= 1;
			}
		}

		@Override
		public void write(long offset, byte[] bytes, int wanted) throws IOException {
			boolean zeros = wanted >= SECTOR && Arrays.equals(bytes, 0, SECTOR, ZEROS, 0, SECTOR);
			this.folder.before.run(zeros ? "write zeros" : "write");
			int possible = (int) Math.min(wanted, this.folder.maxLength - offset);
			for (int done = 0; done < possible;) {
				long sector = (offset + done) / SECTOR;
				int at = (int) ((offset + done) % SECTOR);
				int size = Math.min(SECTOR - at, possible - done);
				byte[] old = this.sectors.getOrDefault(sector, ZEROS);
				if (!Arrays.equals(old, at, at + size, bytes, done, done + size)) {
					if (!this.overwritten && !Arrays.equals(old, at, at + size, ZEROS, 0, size)) {
						throw new AssertionError("data is overwritten at " + (offset + done));
					}
					byte[] changed = old.clone();
					System.arraycopy(bytes, done, changed, at, size);
					this.sectors.put(sector, changed);
					this.dirty.add(sector);
				}
				done += size;
				this.length = Math.max(this.length, offset + done);
			}
			if (possible < wanted) {
				throw new IOException("No space left on device");
			}
		}

		@Override
		public void fsync() throws IOException {
			fsyncContent();
			this.syncedLength = this.length;
		}

		@Override
		public void fsyncContent() throws IOException {
			try {
				this.folder.before.run("fsync");
			}
			catch (IOException ex) {
				this.dirty.clear();
				throw ex;
			}
			this.dirty.forEach((sector) -> this.syncedSectors.put(sector, this.sectors.get(sector)));
			this.dirty.clear();
		}

		@Override
		public void close() {
		}

	}

}

package io.submarine.cluster.internal.support.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import org.jspecify.annotations.Nullable;

/**
 * An exclusive file lock that excludes both other processes and other users in the same
 * JVM. On POSIX systems, a process loses its lock when it closes any channel to the file.
 * This class therefore never opens a file that the JVM has already locked.
 */
public final class LockFile implements Closeable {

	/**
	 * The prefix of the system properties that record which files this JVM has locked. A
	 * static field would not work, because applications in separate class loaders do not
	 * share static fields.
	 */
	private static final String LOCKED = LockFile.class.getName() + ":";

	private final String property;

	private final FileChannel channel;

	private LockFile(String property, FileChannel channel) {
		this.property = property;
		this.channel = channel;
	}

	/**
	 * Tries to lock a file without waiting, creating the file if necessary.
	 * @param directory the directory of the file, which must exist
	 * @return the lock, or {@code null} if the file is already locked
	 */
	public static @Nullable LockFile tryLock(Path directory, String name) throws IOException {
		Path file = directory.toRealPath().resolve(name);
		String property = LOCKED + file;
		if (System.getProperties().putIfAbsent(property, "") != null) {
			return null;
		}
		LockFile lock = null;
		try {
			FileChannel channel = RetryingFiles.openChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
			try {
				lock = (channel.tryLock() != null) ? new LockFile(property, channel) : null;
			}
			catch (OverlappingFileLockException ex) {
				// This JVM has already locked the file under another path, for example
				// through a second mount.
			}
			finally {
				if (lock == null) {
					channel.close();
				}
			}
			return lock;
		}
		finally {
			if (lock == null) {
				System.clearProperty(property);
			}
		}
	}

	public boolean isHeld() {
		return this.channel.isOpen();
	}

	@Override
	public synchronized void close() throws IOException {
		if (isHeld()) {
			try {
				this.channel.close();
			}
			finally {
				System.clearProperty(this.property);
			}
		}
	}

}

package io.submarine.cluster.internal.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import org.jspecify.annotations.Nullable;

/**
 * A lock on a file, against other processes and other users in this one. On POSIX, a
 * process loses its lock when it closes any channel of the file. So a file that this
 * process has locked is never opened a second time.
 */
public final class LockFile implements Closeable {

	/**
	 * Begins the names of the system properties that list the locked files. Copies of an
	 * application with class loaders of their own share nothing else.
	 */
	private static final String LOCKED = LockFile.class.getName() + ":";

	private final String property;

	private final FileChannel channel;

	private boolean closed;

	private LockFile(String property, FileChannel channel) {
		this.property = property;
		this.channel = channel;
	}

	/**
	 * Locks a file, and creates it if it does not exist.
	 * @param directory exists
	 * @return {@code null} if the file is locked already
	 */
	public static @Nullable LockFile tryLock(Path directory, String name) throws IOException {
		Path file = directory.toRealPath().resolve(name);
		String property = LOCKED + file;
		if (System.getProperties().putIfAbsent(property, "") != null) {
			return null;
		}
		LockFile lock = null;
		try {
			FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
			try {
				lock = (channel.tryLock() != null) ? new LockFile(property, channel) : null;
			}
			catch (OverlappingFileLockException ex) {
				// This process has locked it under another name, such as a second mount.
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
		if (!this.closed) {
			this.closed = true;
			try {
				this.channel.close();
			}
			finally {
				System.clearProperty(this.property);
			}
		}
	}

}

package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A listener's position in the change feed, which is the first revision that the listener
 * has not handled yet. If a directory is configured, the position is saved once per
 * second while it changes, so that it survives a restart. The listener keeps running even
 * if its position cannot be saved. Thread-safe.
 */
final class ListenerPosition {

	private static final Logger logger = Loggers.get(ClusterEventListener.class);

	private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

	private static final Pattern CONTENT = Pattern
		.compile("(format=1\nhistory=(\\d{1,19})\nnext-revision=([1-9]\\d{0,18})\n)crc32c=(.+)\n");

	/**
	 * The reading of the monotonic clock from which a listener without a position needs
	 * the events, or null if it needs only those that follow its start.
	 */
	volatile @Nullable Long neededSince;

	private final String listener;

	private final @Nullable Path directory;

	private final Loop background;

	/**
	 * The next revision to handle, or 0 if the position is not yet known.
	 */
	private long next;

	/**
	 * The ID of the history that the position refers to, or 0 if it is not yet known.
	 */
	private long history;

	private @Nullable FeedCursor saved;

	private boolean unreadable;

	private boolean scheduled;

	private final LogLimiter saveWarning = new LogLimiter();

	ListenerPosition(String listener, @Nullable Path directory, Loop background) {
		this.listener = listener;
		this.directory = directory;
		this.background = background;
	}

	/**
	 * Loads the saved position unless the position is already known. Returns false if no
	 * position is available.
	 */
	synchronized boolean resume() {
		if (this.next == 0 && this.directory != null) {
			try {
				this.saved = read(file(this.directory));
				if (this.saved != null) {
					this.next = this.saved.nextRevision();
					this.history = this.saved.history();
				}
			}
			catch (IOException | RuntimeException ex) {
				logger.error("Cannot read the saved position of listener '{}'. The listener will start at the end of "
						+ "the change feed and may miss events.", this.listener, ex);
				this.unreadable = true;
			}
		}
		return this.next > 0;
	}

	/**
	 * Positions a new listener at the end of the change feed. If the listener's saved
	 * position was unreadable, returns a gap instead. The caller must then report the gap
	 * to the listener and {@link #restart} at the end of the change feed.
	 */
	synchronized @Nullable FeedGap begin(FeedCursor end) {
		if (this.unreadable && end.nextRevision() > 1) {
			return new FeedGap(1, end.nextRevision() - 1, FeedGap.Cause.POSITION_LOST);
		}
		if (this.next == 0) {
			restart(end);
		}
		return null;
	}

	synchronized void restart(FeedCursor at) {
		this.next = at.nextRevision();
		this.history = at.history();
		this.unreadable = false;
		save();
	}

	synchronized long next() {
		return this.next;
	}

	synchronized FeedCursor cursor() {
		return new FeedCursor(this.history, this.next);
	}

	/**
	 * Advances the position to the given cursor. A position that was determined before
	 * the cluster applied its first command has no history ID yet, so it adopts the
	 * cursor's history ID.
	 */
	synchronized void moveTo(FeedCursor read) {
		moveTo(read.nextRevision());
		if (this.history == 0 && read.history() != 0) {
			this.history = read.history();
			save();
		}
	}

	synchronized void moveTo(long revision) {
		if (revision > this.next) {
			this.next = revision;
			if (!this.scheduled && this.directory != null) {
				this.scheduled = true;
				this.background.schedule(this::save, SAVE_INTERVAL);
			}
		}
	}

	synchronized void save() {
		this.scheduled = false;
		if (this.directory == null || this.next == 0 || cursor().equals(this.saved)) {
			return;
		}
		try {
			String content = "format=1\nhistory=%s\nnext-revision=%s\n".formatted(this.history, this.next);
			if (!Files.exists(file(this.directory))) {
				DurableFile.fsyncAncestors(RetryingFiles.createDirectories(this.directory));
			}
			DurableFile.write(file(this.directory),
					(content + "crc32c=" + checksum(content) + "\n").getBytes(StandardCharsets.UTF_8));
			this.saved = cursor();
			this.saveWarning.reset();
		}
		catch (IOException | UncheckedIOException ex) {
			if (this.saveWarning.once()) {
				logger.warn(
						"Cannot save the position of listener '{}'. The listener keeps running, but after an "
								+ "application restart, the events since revision {} will be redelivered.",
						this.listener, (this.saved != null) ? this.saved.nextRevision() : 0, ex);
			}
		}
	}

	private Path file(Path parent) {
		return parent.resolve(this.listener + ".cursor");
	}

	static @Nullable FeedCursor read(Path file) throws IOException {
		if (!Files.exists(file)) {
			return null;
		}
		Matcher content = CONTENT.matcher(RetryingFiles.readString(file));
		if (!content.matches() || !checksum(content.group(1)).equals(content.group(4))) {
			throw new IOException("The listener position file %s is corrupt".formatted(file));
		}
		return new FeedCursor(Long.parseLong(content.group(2)), Long.parseLong(content.group(3)));
	}

	private static String checksum(String text) {
		CRC32C crc = new CRC32C();
		crc.update(text.getBytes(StandardCharsets.UTF_8));
		return HexFormat.of().toHexDigits((int) crc.getValue());
	}

}

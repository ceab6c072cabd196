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
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.file.DurableFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first revision that a listener has not handled. If there is a directory, it is
 * saved once a second while it changes, and survives a restart. A listener continues even
 * if its position cannot be saved. Thread-safe.
 */
final class ListenerPosition {

	private static final Logger logger = LoggerFactory.getLogger(ClusterEventListener.class);

	private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

	private static final Pattern CONTENT = Pattern
		.compile("(format=1\ndata-set=(\\d{1,19})\nnext-revision=([1-9]\\d{0,18})\n)crc32c=(.+)\n");

	private final String listener;

	private final @Nullable Path directory;

	private final Loop background;

	/** 0 until it is known. */
	private long next;

	/** The data set of that revision; 0 until it is known. */
	private long dataSet;

	private @Nullable FeedCursor saved;

	private boolean unreadable;

	private boolean scheduled;

	private boolean failing;

	ListenerPosition(String listener, @Nullable Path directory, Loop background) {
		this.listener = listener;
		this.directory = directory;
		this.background = background;
	}

	/** Reads the saved position. Returns false if there is none. */
	synchronized boolean resume() {
		if (this.next == 0 && this.directory != null) {
			try {
				this.saved = read(file(this.directory));
				if (this.saved != null) {
					this.next = this.saved.nextRevision();
					this.dataSet = this.saved.dataSet();
				}
			}
			catch (IOException | RuntimeException ex) {
				logger.error("The position of listener '{}' cannot be read", this.listener, ex);
				this.unreadable = true;
			}
		}
		return this.next > 0;
	}

	/**
	 * Puts a new listener at the end of the feed. Returns a gap if the position is lost:
	 * the listener must report the gap and then {@link #restart} at the end.
	 */
	synchronized @Nullable FeedGap begin(FeedCursor end) {
		if (this.unreadable && end.nextRevision() > 1) {
			logger.warn("Listener '{}' continues at revision {} after a gap: its stored position cannot be read",
					this.listener, end.nextRevision());
			return new FeedGap(1, end.nextRevision() - 1);
		}
		if (this.next == 0) {
			restart(end);
		}
		return null;
	}

	synchronized void restart(FeedCursor at) {
		this.next = at.nextRevision();
		this.dataSet = at.dataSet();
		this.unreadable = false;
		save();
	}

	synchronized long next() {
		return this.next;
	}

	synchronized FeedCursor cursor() {
		return new FeedCursor(this.dataSet, this.next);
	}

	/** A position from before the first command of a cluster gets its data set here. */
	synchronized void moveTo(FeedCursor read) {
		moveTo(read.nextRevision());
		if (this.dataSet == 0 && read.dataSet() != 0) {
			this.dataSet = read.dataSet();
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
			String content = "format=1\ndata-set=%s\nnext-revision=%s\n".formatted(this.dataSet, this.next);
			Files.createDirectories(this.directory);
			DurableFile.write(file(this.directory),
					(content + "crc32c=" + checksum(content) + "\n").getBytes(StandardCharsets.UTF_8));
			this.saved = cursor();
			this.failing = false;
		}
		catch (IOException | UncheckedIOException ex) {
			if (!this.failing) {
				logger.warn(
						"The position of listener '{}' cannot be saved. The listener continues, but after a restart, events since revision {} are repeated",
						this.listener, (this.saved != null) ? this.saved.nextRevision() : 0, ex);
			}
			this.failing = true;
		}
	}

	private Path file(Path folder) {
		return folder.resolve(this.listener + ".cursor");
	}

	static @Nullable FeedCursor read(Path file) throws IOException {
		if (!Files.exists(file)) {
			return null;
		}
		Matcher content = CONTENT.matcher(Files.readString(file));
		if (!content.matches() || !checksum(content.group(1)).equals(content.group(4))) {
			throw new IOException("%s is damaged".formatted(file));
		}
		return new FeedCursor(Long.parseLong(content.group(2)), Long.parseLong(content.group(3)));
	}

	private static String checksum(String text) {
		CRC32C crc = new CRC32C();
		crc.update(text.getBytes(StandardCharsets.UTF_8));
		return HexFormat.of().toHexDigits((int) crc.getValue());
	}

}

package io.submarine.cluster.integration.faults;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.integration.processes.ListeningServerMain;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An event that a listener received.
 *
 * @param revision its revision
 * @param id its id
 */
record ReceivedEvent(long revision, String id) {

	private static final Pattern LINE = Pattern.compile("received (\\d+) ([0-9a-f-]{36})\\.");

	/**
	 * Reads the events that a server's listener printed, grouped by the starts of its
	 * process.
	 * @param log the log of all its lives
	 */
	static List<List<ReceivedEvent>> lives(String log) {
		List<List<ReceivedEvent>> lives = new ArrayList<>();
		for (String life : log.split(ListeningServerMain.BEGUN, -1)) {
			List<ReceivedEvent> received = new ArrayList<>();
			for (Matcher line = LINE.matcher(life); line.find();) {
				received.add(new ReceivedEvent(Long.parseLong(line.group(1)), line.group(2)));
			}
			lives.add(received);
		}
		return lives.subList(1, lives.size());
	}

	/**
	 * Returns the distinct events that a server received across all restarts, sorted by
	 * revision.
	 */
	static List<ReceivedEvent> all(List<List<ReceivedEvent>> lives) {
		return lives.stream()
			.flatMap(List::stream)
			.distinct()
			.sorted(Comparator.comparingLong(ReceivedEvent::revision))
			.toList();
	}

	/** The number of events that a restarted server received again. */
	static long repeated(List<List<ReceivedEvent>> lives) {
		return lives.stream().mapToLong(List::size).sum() - all(lives).size();
	}

	/** The line that a server prints for this event. */
	String toLine() {
		return ListeningServerMain.RECEIVED.formatted(this.revision, this.id);
	}

	static void assertOnceAndInOrder(List<ReceivedEvent> life) {
		assertThat(life).extracting(ReceivedEvent::id).doesNotHaveDuplicates();
		assertThat(life).extracting(ReceivedEvent::revision).isSorted().doesNotHaveDuplicates();
	}

}

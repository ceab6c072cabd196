package io.submarine.cluster.internal.lock;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TicketTests {

	/** Otherwise a waiter behind a forged ticket would never learn of its deletion. */
	@Test
	void lockNameIsParsedFromAKeyEvenIfItsSuffixContainsTheSeparator() {
		assertThat(Ticket.nameOf(Ticket.prefixOf("a/b") + "7-1")).isEqualTo("a/b");
		assertThat(Ticket.nameOf(Ticket.prefixOf("a") + "x/!y")).isEqualTo("a");
	}

}

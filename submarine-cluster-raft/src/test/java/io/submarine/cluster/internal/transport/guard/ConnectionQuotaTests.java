package io.submarine.cluster.internal.transport.guard;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which connections are accepted or evicted when a connection limit is reached.
 */
class ConnectionQuotaTests {

	private static final InetAddress HERE = address(1);

	private static final InetAddress THERE = address(2);

	/**
	 * Clients may use 7 of the 8 connections per address, and 14 of the 16 connections in
	 * total.
	 */
	private final ConnectionQuota<String> quota = new ConnectionQuota<>(8, 16);

	private static InetAddress address(int last) {
		try {
			return InetAddress.getByAddress(new byte[] { 10, 0, 0, (byte) last });
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private void clients(InetAddress from, int count) {
		IntStream.range(0, count).forEach((i) -> {
			assertThat(this.quota.enter(from + " " + i, from)).isNull();
			assertThat(this.quota.classify(from + " " + i, false)).isTrue();
		});
	}

	@Test
	void oldestUnidentifiedConnectionIsEvictedWhenTheLimitIsReached() {
		for (int i = 0; i < 100; i++) {
			assertThat(this.quota.enter("flood " + i, HERE)).isEqualTo((i < 8) ? null : "flood " + (i - 8));
		}
	}

	@Test
	void floodFromOneAddressEvictsNoConnectionFromAnotherAddress() {
		this.quota.enter("first", THERE);
		for (int i = 0; i < 100; i++) {
			assertThat(this.quota.enter("flood " + i, HERE)).isNotEqualTo("first");
		}
		assertThat(this.quota.classify("first", false)).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "10.0.0.1, 10.0.1.%s", "2001:db8:0:1::1, 2001:db8:0:2::%s", "2001:db8:1::1, 2001:db8:2:%s::1" })
	void floodFromManyAddressesEvictsNoConnectionFromAnotherNetwork(String member, String flood)
			throws UnknownHostException {
		this.quota.enter("first", InetAddress.getByName(member));
		for (int i = 0; i < 100; i++) {
			assertThat(this.quota.enter("flood " + i, InetAddress.getByName(flood.formatted(i))))
				.isEqualTo((i < 15) ? null : "flood " + (i - 15));
		}
	}

	@Test
	void acceptedClientsAreNotEvictedAndCannotOccupyAllConnectionSlots() {
		clients(HERE, 7);
		assertThat(this.quota.enter("one more", HERE)).isNull();
		assertThat(this.quota.classify("one more", false)).isFalse();
		assertThat(this.quota.enter("newcomer", HERE)).isEqualTo("one more");
	}

	@Test
	void serverIsAcceptedEvenWhenAllClientSlotsAreOccupied() {
		clients(HERE, 7);
		clients(THERE, 7);
		for (int i = 0; i < 5; i++) {
			this.quota.enter("flood " + i, HERE);
			this.quota.enter("server " + i, HERE);
			assertThat(this.quota.classify("server " + i, true)).isTrue();
		}
		assertThat(this.quota.enter("newcomer", THERE)).isNull();
	}

	@Test
	void connectionFreesExactlyOneSlotEvenWhenClosedTwice() {
		clients(HERE, 7);
		this.quota.leave(HERE + " 3");
		this.quota.leave(HERE + " 3");
		assertThat(this.quota.enter("next", HERE)).isNull();
		assertThat(this.quota.classify("next", false)).isTrue();
		assertThat(this.quota.enter("one more", HERE)).isNull();
		assertThat(this.quota.classify("one more", false)).isFalse();
	}

}

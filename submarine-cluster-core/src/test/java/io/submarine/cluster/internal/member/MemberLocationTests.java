package io.submarine.cluster.internal.member;

import java.net.URI;
import java.time.Instant;
import java.util.Map;

import io.submarine.cluster.ClusterMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class MemberLocationTests {

	@ParameterizedTest
	@CsvSource({ "10.0.0.1, 10.1.0.1:8080, 10.1.0.1:8080", "localhost, 127.0.0.1:8080, 127.0.0.1:8080",
			"::1, [::1]:8080, [::1]:8080", "shop_1, shop_1:8080, shop_1:8080",
			"10.0.0.1, 127.0.0.1:8080, 10.0.0.1:8080", "shop-0, localhost:8080, shop-0:8080",
			"fd00::1, [::1]:8080, [fd00::1]:8080" })
	void loopbackAddressNamesAServerOnlyInAClusterOnOneMachine(String host, String web, String expected) {
		ClusterMember member = new ClusterMember("id", ClusterMember.Kind.SERVER, "shop", host, 6000,
				URI.create("http://" + web), ClusterMember.State.UP, 1, Instant.EPOCH, Map.of());
		assertThat(MemberLocation.httpAddressOf(member)).isEqualTo(expected);
	}

}

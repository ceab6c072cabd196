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
	@CsvSource({ "10.0.0.1, 10.1.0.1:8080, true", "localhost, 127.0.0.1:8080, true", "::1, [::1]:8080, true",
			"shop_1, shop_1:8080, true", "10.0.0.1, 127.0.0.1:8080, false", "shop-0, localhost:8080, false",
			"fd00::1, [::1]:8080, false" })
	void loopbackAddressNamesAServerOnlyInAClusterOnOneMachine(String host, String web, boolean named) {
		ClusterMember member = new ClusterMember("id", ClusterMember.Kind.SERVER, "shop", host, 6000,
				URI.create("http://" + web), ClusterMember.State.UP, 1, Instant.EPOCH, Map.of());
		assertThat(MemberLocation.httpAddressOf(member)).isEqualTo(named ? web : null);
	}

}

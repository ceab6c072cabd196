package io.submarine.cluster.internal.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DiscoveryNameTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			shop:1,          '',   shop.prod.svc:1,                '',    true
			shop:1,          prod, SHOP.prod.svc.cluster.local.:1, prod,  true
			shop:1,          prod, shop:1,                         stage, false
			shop:1,          prod, shop.stage.svc:1,               stage, false
			shop.prod.svc:1, '',   shop.stage.svc:1,               '',    false
			shop:1,          '',   shop-two:1,                     '',    false
			shop:1,          '',   shop.prod.svc:11,               '',    false
			""")
	void identityDependsOnTheNamespaceButNotOnTheSpelling(String one, String namespace, String other,
			String otherNamespace, boolean same) {
		String first = DiscoveryName.of(ServerAddress.parse(one), namespace);
		String second = DiscoveryName.of(ServerAddress.parse(other), otherNamespace);
		assertThat(DiscoveryName.isSameCluster(first, second)).isEqualTo(same);
		assertThat(DiscoveryName.isSameCluster(second, first)).isEqualTo(same);
		assertThat(DiscoveryName.isSameCluster(first, "")).isFalse();
	}

	@Test
	void namespaceIsTakenFromTheFirstSearchDomain(@TempDir Path folder) throws IOException {
		Path file = folder.resolve("resolv.conf");
		assertThat(DiscoveryName.namespace(file)).isEmpty();
		assertThat(DiscoveryName.namespace(Files.writeString(file, "search example.org\n"))).isEmpty();
		Files.writeString(file, "nameserver 10.96.0.10\nsearch prod.svc.cluster.local svc.cluster.local\n");
		assertThat(DiscoveryName.namespace(file)).isEqualTo("prod");
	}

}

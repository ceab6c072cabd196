package io.submarine.cluster.internal.test;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

@SpringJUnitConfig
@MockitoBean(types = ClusterLocks.class)
@DirtiesContext
class MockElectionsTests {

	@Test
	void leaderElectionBeanIsAMockWhenClusterLocksIsMocked(@Autowired LeaderElection election) {
		assertThat(election.isLeader()).isFalse();
		given(election.isLeader()).willReturn(true);
		assertThat(election.isLeader()).isTrue();
	}

	@Configuration(proxyBeanMethods = false)
	static class Application {

		@Bean
		LeaderElection imports(ClusterLocks locks) {
			return locks.election("imports");
		}

	}

}

package io.submarine.cluster.autoconfigure;

import com.alipay.sofa.jraft.Node;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;

/** Exposes a read-only view of JRaft's node, for its state and its metrics. */
@AutoConfiguration(after = ClusterAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(JRaftClusterServer.class)
@ConditionalOnBean({ ClusterInstance.class, ClusterServer.class })
final class RaftNodeAutoConfiguration {

	@Lazy
	@Bean(name = "submarine.raftNode", destroyMethod = "")
	@ConditionalOnMissingBean
	@Nullable Node raftNode(ClusterInstance cluster) {
		JRaftClusterServer server = (JRaftClusterServer) cluster.raftServer();
		return (server != null) ? server.node() : null;
	}

}

package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Other Raft nodes in the same JVM cannot start, and the message explains why. */
class ForeignNodeTests {

	@Test
	void jraftNodeOutsideThisLibraryCannotCreateAnRpcServer() {
		assertThatIllegalStateException()
			.isThrownBy(() -> new RaftGroupService("theirs", new PeerId("127.0.0.1", 1), new NodeOptions()))
			.withMessageContaining("no other Raft nodes");
	}

	@Test
	void jraftNodeOutsideThisLibraryCannotInitializeAnRpcClient() {
		RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
		assertThatIllegalStateException().isThrownBy(() -> client.init(new NodeOptions()))
			.withMessageContaining("no other Raft nodes");
	}

}

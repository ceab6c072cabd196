package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's transport in this JVM. JRaft finds it by its service file, and prefers it
 * because of its priority. It serves the nodes that have a {@link RaftTransport}, and
 * fails for all others.
 */
@SPI(name = "submarine-cluster-grpc", priority = 10)
public final class GrpcRaftRpcFactory implements RaftRpcFactory {

	private final RpcResponseFactory responses = new RaftResponses();

	/** Called by JRaft. */
	public GrpcRaftRpcFactory() {
	}

	/** Does nothing: {@link RaftRequestType} has all messages. */
	@Override
	public void registerProtobufSerializer(String className, Object... arguments) {
	}

	@Override
	public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
		return new GrpcRaftClient();
	}

	/**
	 * {@inheritDoc}
	 * @throws IllegalStateException always: the server of a node is its cluster port
	 */
	@Override
	public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
		throw RaftTransport.foreignNode();
	}

	@Override
	public RpcResponseFactory getRpcResponseFactory() {
		return this.responses;
	}

}

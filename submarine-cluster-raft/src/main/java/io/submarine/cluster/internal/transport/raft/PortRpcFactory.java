package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * Provides the RPC implementation that JRaft uses throughout this JVM. JRaft discovers
 * the factory through its service provider file and selects it because of its priority.
 * The factory supports only Raft nodes that have a {@link RaftTransport}. Any other JRaft
 * node in the same JVM fails to start.
 */
@SPI(name = "submarine-cluster", priority = 10)
public final class PortRpcFactory implements RaftRpcFactory {

	private final RpcResponseFactory responses = new RaftResponses();

	/**
	 * Creates the factory. Called by JRaft's service loader.
	 */
	public PortRpcFactory() {
	}

	/**
	 * Does nothing, because {@link RaftRequestType} already defines how every supported
	 * message is serialized.
	 */
	@Override
	public void registerProtobufSerializer(String className, Object... arguments) {
	}

	@Override
	public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
		return new RaftRpcClient();
	}

	/**
	 * {@inheritDoc}
	 * @throws IllegalStateException always, because the library's Raft nodes use the
	 * cluster port as their RPC server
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

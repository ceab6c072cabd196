package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Gives topics access to the servers for as long as the client is running.
 */
public interface TopicTransport {

	/** Returns the loop of the client thread. */
	Loop loop();

	/**
	 * Returns the servers that must receive published messages. Must be called on the
	 * loop.
	 * @param reported server addresses that a relay has just reported, if any
	 */
	Set<Server> servers(List<String> reported);

	/**
	 * Opens a stream that follows the read server and fails only when the client stops.
	 */
	StreamCall listen(long publisher, StreamReceiver<TopicBatch> receiver);

	/** The route to one server. Thread-safe and non-blocking. */
	interface Server {

		void call(CallRequest.Builder request, ReplyReceiver receiver);

	}

	/** Callback for the lifecycle of the client. */
	interface Observer {

		void started(TopicTransport transport);

		/** Called on the loop when the servers may have changed. */
		void serversChanged();

		/** Called on the loop when the client has switched to another data set. */
		void dataReplaced();

		/** Called before the client closes its connections. May block briefly. */
		void stopping();

	}

}

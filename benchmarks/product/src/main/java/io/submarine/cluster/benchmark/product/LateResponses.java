package io.submarine.cluster.benchmark.product;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** Delays the responses on the streams between servers, as distance would. */
final class LateResponses implements ClientInterceptor {

	/** One thread, so that responses keep their order. */
	private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

	private final long millis;

	LateResponses(long millis) {
		this.millis = millis;
	}

	@Override
	public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
		ClientCall<Q, R> call = next.newCall(method, options);
		return (method.getType() != MethodType.BIDI_STREAMING) ? call : new SimpleForwardingClientCall<>(call) {

			@Override
			public void start(Listener<R> listener, Metadata headers) {
				super.start(new SimpleForwardingClientCallListener<>(listener) {

					@Override
					public void onMessage(R message) {
						later(() -> listener.onMessage(message));
					}

				}, headers);
			}

		};
	}

	private void later(Runnable task) {
		var unused = this.timer.schedule(task, this.millis, TimeUnit.MILLISECONDS);
	}

}

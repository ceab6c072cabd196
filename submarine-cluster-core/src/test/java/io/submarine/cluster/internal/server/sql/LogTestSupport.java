package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.sqllog.InMemoryDatabase;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;

/** Base class for tests of instances that share a simulated clock and a database. */
abstract class LogTestSupport {

	final SimulatedScheduler time = new SimulatedScheduler(1);

	final InMemoryDatabase database = new InMemoryDatabase(this.time::wallMillis);

	final LogInstance create(String host, Consumer<LogInstance.Options> customizer) {
		LogInstance.Options options = new LogInstance.Options();
		customizer.accept(options);
		return new LogInstance(host, this.time, this.database, options);
	}

	final LogInstance create(String host) {
		return new LogInstance(host, this.time, this.database, new LogInstance.Options());
	}

	final LogInstance start(String host, Consumer<LogInstance.Options> customizer) {
		return create(host, customizer).start();
	}

	final LogInstance start(String host) {
		return create(host).start();
	}

	final void advance(long seconds) {
		this.time.advance(Duration.ofSeconds(seconds));
	}

	final void await(long seconds, BooleanSupplier condition) {
		assertThat(this.time.advance(Duration.ofSeconds(seconds), condition)).as("holds within %s s", seconds).isTrue();
	}

	final <T> T await(CompletableFuture<T> call) {
		await(10, call::isDone);
		return call.join();
	}

	final LockRequest acquire(LogInstance instance) {
		LockRequest request = instance.lock();
		await(1, () -> LogInstance.isHeld(request));
		return request;
	}

	/** Ages all snapshots beyond their retention, and waits for the next deletion. */
	final void passRetention() {
		this.database.stepClock(Duration.ofMinutes(10));
		advance(75);
	}

	static LogRuntime runtime(LogInstance instance) {
		return ((LogCalls) instance.server.local()).lifecycle().phase().runtime();
	}

	static ClusterState state(LogInstance instance) {
		return runtime(instance).replica.state();
	}

	static RowContent parse(ByteString content) {
		try {
			return RowContent.parseFrom(content);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalStateException(ex);
		}
	}

}

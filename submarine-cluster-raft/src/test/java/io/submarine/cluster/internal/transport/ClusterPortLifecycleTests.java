package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.spy;

/** Ports and connectors release their threads and sockets. */
@Tag("server")
class ClusterPortLifecycleTests {

	private final Loopback loopback = new Loopback();

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	@Test
	void closeStopsTheThreadsAndReleasesThePort() throws IOException {
		Set<Thread> before = threads();
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		int number = port.port();
		NetworkConnector connector = this.loopback.connector(Loopback.CLUSTER, TransportSettings.DEFAULT);
		Loopback.ask(connector.connect(Loopback.address(port)));
		Set<Thread> during = threads();
		during.removeAll(before);
		assertThat(during).anyMatch((thread) -> thread.getName().startsWith("submarine-cluster-io"));
		connector.close();
		port.close();
		during.removeIf((thread) -> !thread.getName().startsWith("submarine"));
		Loopback.soon().until(() -> during.stream().noneMatch(Thread::isAlive));
		new ServerSocket(number, 1, InetAddress.getLoopbackAddress()).close();
	}

	@Test
	void threadsDoNotKeepTheJvmAlive() {
		Loopback.ask(this.loopback.connect(this.loopback.port(ScriptedService.answering())));
		assertThat(threads()).filteredOn((thread) -> thread.getName().startsWith("submarine"))
			.isNotEmpty()
			.allMatch(Thread::isDaemon);
	}

	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
	void portListensOnlyOnTheConfiguredAddress() throws IOException {
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		assertThat(port.start()).isEqualTo(Loopback.address(port));
		assertThatExceptionOfType(ConnectException.class)
			.isThrownBy(() -> new Socket("127.0.0.2", port.port()).close());
	}

	@Test
	void startupFailureReportsTheAddressWhenThePortIsInUse() {
		ServerAddress taken = Loopback.address(this.loopback.port(ScriptedService.answering()));
		ClusterPort second = new ClusterPort(Loopback.CLUSTER, taken, TransportSettings.DEFAULT);
		this.loopback.atEnd(second::close);
		assertThatIllegalStateException().isThrownBy(second::start)
			.withMessageContaining(taken.toString())
			.withMessageContaining("in use")
			.withCauseInstanceOf(IOException.class);
		assertThat(second.port()).isEqualTo(-1);
	}

	@Test
	void startupFailureReportsTheHostNameWhenTheHostIsUnknown() {
		ClusterPort port = new ClusterPort(Loopback.CLUSTER, new ServerAddress("no-such-host.invalid", 0),
				TransportSettings.DEFAULT);
		this.loopback.atEnd(port::close);
		assertThatIllegalStateException().isThrownBy(port::start).withMessageContaining("no-such-host.invalid");
	}

	@Test
	void closedPortCannotBeRestarted() {
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		port.close();
		port.close();
		assertThatIllegalStateException().isThrownBy(port::start).withMessageContaining("closed");
	}

	@Test
	void connectDoesNotDeadlockWhileACloseCallbackRuns() {
		ClusterPort port = new ClusterPort(Loopback.CLUSTER, Loopback.ANY_PORT, TransportSettings.DEFAULT);
		CompletableFuture<Connection> connected = new CompletableFuture<>();
		port.servePeers((request, caller, response) -> {
		}, () -> assertThat(connected.completeAsync(() -> port.connect(Loopback.ANY_PORT, Loopback.ANY_PORT)))
			.succeedsWithin(Duration.ofSeconds(30)));
		port.close();
		assertThat(connected).isCompleted();
	}

	@Test
	void closedPortLeavesNoOutgoingConnectionOpen() {
		ServerAddress leader = Loopback.address(this.loopback.port(ScriptedService.answering()));
		ClusterPort port = this.loopback.port(ScriptedService.answering());
		ServerAddress self = Loopback.address(port);
		Connection before = port.connect(self, leader);
		Loopback.ask(before);
		port.close();
		for (Connection connection : List.of(before, port.connect(self, leader))) {
			Inbox inbox = new Inbox();
			connection.call(Loopback.request(1), inbox);
			assertThat(inbox.failures).singleElement().asString().contains("closed by this instance");
		}
	}

	@Test
	void portThatStartsOnDemandServesItsFirstConnection() throws IOException {
		ClusterPort port = unstartedPort();
		CompletableFuture<Throwable> failure = new CompletableFuture<>();
		ServerAddress address = port.startOnDemand(failure::complete);
		Executor loop = port.threads().get(0);
		assertThat(CompletableFuture.supplyAsync(Thread::currentThread, loop).join()).isSameAs(Thread.currentThread());
		// A plain socket does not reconnect, so this is really the first connection.
		try (RawConnection first = new RawConnection(address.port())) {
			first.greet();
			assertThat(port.stats().connections()).isOne();
		}
		this.loopback.connected(port);
		assertThat(CompletableFuture.supplyAsync(Thread::currentThread, loop).join().getName())
			.startsWith("submarine-cluster-io");
		assertThat(failure).isNotDone();
	}

	@Test
	void portThatStartsOnDemandIsReservedUntilItIsClosed() throws IOException {
		Set<Thread> before = threads();
		ClusterPort port = unstartedPort();
		CompletableFuture<Throwable> failure = new CompletableFuture<>();
		int number = port.startOnDemand(failure::complete).port();
		assertThatExceptionOfType(BindException.class)
			.isThrownBy(() -> new ServerSocket(number, 1, InetAddress.getLoopbackAddress()).close());
		port.close();
		new ServerSocket(number, 1, InetAddress.getLoopbackAddress()).close();
		Loopback.soon()
			.until(() -> threads().stream()
				.filter((thread) -> thread.getName().startsWith("submarine-cluster-port"))
				.allMatch(before::contains));
		assertThat(failure).isNotDone();
	}

	@Test
	void failureToStartOnDemandIsReported() throws IOException {
		Error cause = new NoSuchMethodError();
		ClusterPort port = portThatFailsOnce(cause);
		CompletableFuture<Throwable> failure = new CompletableFuture<>();
		ServerAddress address = port.startOnDemand(failure::complete);
		new Socket(address.host(), address.port()).close();
		assertThat(failure).succeedsWithin(Duration.ofSeconds(60)).isSameAs(cause);
	}

	@Test
	void portThatStartsOnDemandOutlastsAShortageOfFileDescriptors() throws IOException {
		ClusterPort port = portThatFailsOnce(new IllegalStateException(new IOException("Too many open files")));
		ServerAddress address = port.startOnDemand((failure) -> port.close());
		try (RawConnection first = new RawConnection(address.port())) {
			first.greet();
		}
	}

	@Test
	void portIsReleasedEvenIfAServiceFailsToClose() throws IOException {
		ClusterPort port = unstartedPort();
		AtomicBoolean fails = new AtomicBoolean(true);
		port.servePeers((request, caller, response) -> {
		}, () -> {
			if (fails.getAndSet(false)) {
				throw new IllegalStateException("The service failed to close");
			}
		});
		int number = port.start().port();
		assertThatIllegalStateException().isThrownBy(port::close);
		new ServerSocket(number, 1, InetAddress.getLoopbackAddress()).close();
	}

	/** The limits are first requested when the port starts serving. */
	private ClusterPort portThatFailsOnce(Throwable cause) {
		TransportSettings settings = spy(TransportSettings.DEFAULT);
		willThrow(cause).willCallRealMethod().given(settings).limits();
		return unstartedPort(settings);
	}

	private ClusterPort unstartedPort() {
		return unstartedPort(TransportSettings.DEFAULT);
	}

	private ClusterPort unstartedPort(TransportSettings settings) {
		ClusterPort port = new ClusterPort(Loopback.CLUSTER, Loopback.ANY_PORT, settings);
		this.loopback.atEnd(port::close);
		port.serve(ScriptedService.answering());
		return port;
	}

	@Test
	void connectionThatIsBeingCreatedIsClosedWithItsConnector() throws InterruptedException {
		AtomicReference<Thread> closing = new AtomicReference<>();
		TransportSettings settings = spy(TransportSettings.DEFAULT);
		// The link settings are requested in the middle of connect().
		willAnswer((call) -> {
			closing.get().start();
			Loopback.soon().until(() -> !closing.get().isAlive() || closing.get().getState() == Thread.State.BLOCKED);
			return LinkSettings.DEFAULT;
		}).willCallRealMethod().given(settings).links();
		NetworkConnector connector = this.loopback.connector(Loopback.CLUSTER, settings);
		closing.set(new Thread(connector::close));
		Connection connection = connector.connect(Loopback.ANY_PORT);
		closing.get().join();
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		assertThat(inbox.failures).singleElement().asString().contains("closed by this instance");
	}

	@Test
	void eventLoopsOutliveAConnectionToAPeerThatIsBeingCreated() throws InterruptedException {
		TransportSettings settings = spy(TransportSettings.DEFAULT);
		ClusterPort port = new ClusterPort(Loopback.CLUSTER, Loopback.ANY_PORT, settings);
		this.loopback.atEnd(port::close);
		Thread closing = new Thread(port::close);
		// The link settings are requested while the connection is being created.
		willAnswer((call) -> {
			closing.start();
			Loopback.soon().until(() -> !closing.isAlive() || closing.getState() == Thread.State.BLOCKED);
			assertThat(port.nextLoop().isShuttingDown()).isFalse();
			return LinkSettings.DEFAULT;
		}).willCallRealMethod().given(settings).links();
		new RaftTransport(port, new TimeoutExtension(Clock.SYSTEM))
			.keepConnected(List.of(new ServerAddress("127.0.0.1", 1)));
		closing.join();
		assertThat(port.nextLoop().isShuttingDown()).isTrue();
	}

	@Test
	void closedConnectorDoesNotConnect() {
		NetworkConnector connector = this.loopback.connector(Loopback.CLUSTER, TransportSettings.DEFAULT);
		connector.close();
		connector.close();
		assertThatIllegalStateException().isThrownBy(() -> connector.connect(Loopback.ANY_PORT));
	}

	@Test
	void portNumberCanBeReusedInTheSameJvmAfterClose() {
		for (int round = 0; round < 3; round++) {
			ClusterPort port = this.loopback.port(ScriptedService.answering());
			ServerAddress address = Loopback.address(port);
			port.close();
			ClusterPort again = this.loopback.port(ScriptedService.answering(), address, TransportSettings.DEFAULT);
			this.loopback.connected(again);
			again.close();
		}
	}

	private static Set<Thread> threads() {
		return new HashSet<>(Thread.getAllStackTraces().keySet());
	}

}

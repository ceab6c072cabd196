package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import io.submarine.cluster.testing.Addresses;

import static org.assertj.core.api.Assertions.assertThat;

/** Sends wrong and excessive input to a port in a JVM with a heap of 64 MB. */
@Tag("server")
class SmallHeapPortTests {

	@TempDir
	private static Path folder;

	private static Process process;

	private static ServerAddress address;

	private final List<RawConnection> connections = new ArrayList<>();

	@BeforeAll
	static void startPort() throws IOException {
		address = Addresses.onLoopback(1).getFirst();
		process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx64m",
				"-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
				Port.class.getName(), address.toString())
			.redirectErrorStream(true)
			.redirectOutput(folder.resolve("log").toFile())
			.start();
		assertServes();
	}

	@AfterAll
	static void stopPort() throws InterruptedException {
		process.destroyForcibly().waitFor();
	}

	@AfterEach
	void portIsUnharmed() throws IOException {
		try {
			assertThat(Files.readString(folder.resolve("log"))).doesNotContain("OutOf", "Exception");
			assertServes();
		}
		finally {
			for (RawConnection connection : this.connections) {
				connection.close();
			}
		}
	}

	private static void assertServes() {
		try (Loopback loopback = new Loopback()) {
			Loopback.ask(loopback.connect(address, TransportSettings.DEFAULT));
		}
	}

	@Test
	void corruptGreetingsAndFramesAreSurvived() {
		byte[] greeting = RawConnection.greeting(Loopback.CLUSTER).build().toByteArray();
		byte[] request = Loopback.request(1).toByteArray();
		Fuzz.run(List.of(RawConnection.conversation(Loopback.CLUSTER, FrameType.CALL, request)),
				SmallHeapPortTests::send);
		Fuzz.run(List.of(greeting), (input) -> send(RawConnection.frameBytes(FrameType.GREETING, 0, input)));
		Fuzz.run(List.of(request),
				(input) -> send(RawConnection.conversation(Loopback.CLUSTER, input.length % 16, input)));
	}

	@Test
	void incompleteFramesOfFiveTimesTheHeapAreSurvived() throws IOException {
		int length = PortLimits.DEFAULT.messageBytes();
		for (int i = 0; i < 40; i++) {
			RawConnection connection = connect();
			connection.write(RawConnection.header(length, FrameType.CALL, 1));
			connection.write(new byte[length]);
		}
	}

	@Test
	void largeFrameIsNotRetainedForTheFirstBytesOfTheNext() throws IOException {
		CallRequest large = CallRequest.newBuilder()
			.setCommand(Command.newBuilder().setPut(Put.newBuilder().setValue(ByteString.copyFrom(new byte[4 << 20]))))
			.build();
		byte[] bytes = Bytes.concat(RawConnection.frameBytes(FrameType.CALL, 1, large.toByteArray()),
				RawConnection.header(100, FrameType.CALL, 2));
		for (int i = 0; i < 40; i++) {
			RawConnection connection = connect();
			connection.write(bytes);
			assertThat(connection.read(FrameType.RESPONSE)).isNotEmpty();
		}
	}

	private RawConnection connect() throws IOException {
		RawConnection connection = new RawConnection(address.port());
		this.connections.add(connection);
		return connection.greet();
	}

	private static void send(byte[] bytes) throws IOException {
		try (RawConnection connection = new RawConnection(address.port())) {
			connection.write(bytes);
		}
	}

	/** Runs the port until the test's JVM ends. */
	static final class Port {

		private Port() {
		}

		public static void main(String[] arguments) throws IOException {
			ScriptedService service = new ScriptedService((request, receiver) -> {
			}) {

				@Override
				public void call(CallRequest request, ReplyReceiver receiver) {
					// Do not record the requests, which would fill the heap.
					receiver.onReply(answer(request));
				}

			};
			try (Loopback loopback = new Loopback()) {
				loopback.port(service, ServerAddress.parse(arguments[0]), TransportSettings.DEFAULT);
				var _ = System.in.read();
			}
		}

	}

}

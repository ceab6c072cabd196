package io.submarine.cluster.internal.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

import io.grpc.Drainable;
import io.submarine.cluster.internal.protocol.CallRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class ProtoMarshallerTests {

	private final CallRequest message = Loopback.request(7);

	@Test
	void messageSurvivesASerializationRoundTrip() throws IOException {
		ProtoMarshaller<CallRequest> marshaller = new ProtoMarshaller<>(CallRequest.parser());
		byte[] bytes = write(marshaller.stream(this.message));
		assertThat(marshaller.parse(new ByteArrayInputStream(bytes))).isEqualTo(this.message);
	}

	@Test
	void checksummedMessageIsWrittenAsHeaderThenPayloadThenChecksum() throws IOException {
		byte[] bytes = write(ProtoMarshaller.checked(new byte[] { 1, 2 }, this.message));
		assertThat(bytes).startsWith(1, 2).hasSize(2 + this.message.getSerializedSize() + 4);
		assertThat(CallRequest.parseFrom(Arrays.copyOfRange(bytes, 2, bytes.length - 4))).isEqualTo(this.message);
	}

	/**
	 * Drains the stream as gRPC does, and checks the announced length because gRPC relies
	 * on it.
	 */
	private static byte[] write(InputStream stream) throws IOException {
		int length = stream.available();
		ByteArrayOutputStream target = new ByteArrayOutputStream();
		assertThat(((Drainable) stream).drainTo(target)).isEqualTo(length).isEqualTo(target.size());
		return target.toByteArray();
	}

}

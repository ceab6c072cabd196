package io.submarine.cluster.internal.transport.frame;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.transport.RawConnection;
import io.submarine.cluster.internal.transport.frame.FrameEncoder.Batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

class FrameCodecTests {

	private static final int LIMIT = 100_000;

	private final List<Integer> buffers = new ArrayList<>();

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 5, 13, 17, 1000, 1_000_000 })
	void framesArriveWholeHoweverTheBytesAreSplit(int step) throws DisconnectException {
		List<OutgoingFrame> frames = List.of(frame(FrameType.CALL, 1, 0), frame(255, Long.MIN_VALUE, 70_000),
				frame(FrameType.PING, 0, 0), frame(FrameType.PART, -1, 90_000));
		byte[] wire = encode(frames);
		EmbeddedChannel channel = established();
		for (int at = 0; at < wire.length; at += step) {
			channel.writeInbound(Unpooled.wrappedBuffer(wire, at, Math.min(step, wire.length - at)));
		}
		for (OutgoingFrame sent : frames) {
			Frame received = channel.readInbound();
			assertThat(new OutgoingFrame(received.type(), received.id(), received.parse(BytesValue.parser())))
				.isEqualTo(sent);
			assertThat(received.bytes()).isEqualTo(sent.bytes());
		}
		assertThat(channel.inboundMessages()).isEmpty();
	}

	@Test
	void layoutOfAFrameIsTheDocumentedOne() {
		OutgoingFrame frame = frame(FrameType.GREETING, 7, 20);
		assertThat(encode(List.of(frame)))
			.isEqualTo(RawConnection.frameBytes(FrameType.GREETING, 7, frame.message().toByteArray()));
	}

	@Test
	void frameWithAFlippedBitIsNeverDelivered() {
		byte[] wire = encode(List.of(frame(FrameType.CALL, 1, 20)));
		for (int bit = 0; bit < 8 * wire.length; bit++) {
			// The further bytes complete a frame whose length has grown.
			byte[] damaged = Bytes.concat(wire, new byte[LIMIT]);
			damaged[bit / 8] ^= (byte) (1 << (bit % 8));
			EmbeddedChannel channel = established();
			assertThatExceptionOfType(DisconnectException.class)
				.isThrownBy(() -> channel.writeInbound(Unpooled.wrappedBuffer(damaged)));
			assertThat(channel.inboundMessages()).isEmpty();
		}
	}

	@Test
	void announcedLengthAllocatesNothingUntilTheBytesArrive() {
		EmbeddedChannel channel = established();
		channel.writeInbound(Unpooled.wrappedBuffer(RawConnection.header(LIMIT, FrameType.CALL, 1)));
		channel.writeInbound(Unpooled.wrappedBuffer(new byte[987]));
		assertThat(this.buffers).containsExactly(52, 4000);
	}

	@Test
	void corruptInputOnlyEverCausesADisconnect() {
		List<byte[]> samples = List.of(encode(List.of(frame(FrameType.GREETING, 0, 40))),
				encode(List.of(frame(FrameType.CALL, 1, 0), frame(FrameType.CALL, 2, 500))));
		Fuzz.run(samples, (input) -> {
			for (EmbeddedChannel channel : List.of(new EmbeddedChannel(new FrameDecoder(this.buffers::add)),
					established())) {
				assertThat(catchThrowable(() -> channel.writeInbound(Unpooled.wrappedBuffer(input))))
					.matches((thrown) -> thrown == null || thrown instanceof DisconnectException);
			}
			assertThat(this.buffers).allMatch((bytes) -> bytes <= 4 * input.length);
			this.buffers.clear();
		});
	}

	private EmbeddedChannel established() {
		FrameDecoder decoder = new FrameDecoder(this.buffers::add);
		decoder.acceptFramesUpTo(LIMIT);
		return new EmbeddedChannel(decoder);
	}

	private static OutgoingFrame frame(int type, long id, int bytes) {
		byte[] content = new byte[bytes];
		new Random(bytes).nextBytes(content);
		return new OutgoingFrame(type, id, BytesValue.of(ByteString.copyFrom(content)));
	}

	private static byte[] encode(List<OutgoingFrame> frames) {
		EmbeddedChannel channel = new EmbeddedChannel(new FrameEncoder());
		channel.writeOutbound(new Batch(frames));
		return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(channel.outboundMessages().toArray(ByteBuf[]::new)));
	}

}

package io.submarine.cluster.internal.transport.guard;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

import io.grpc.Metadata;

/**
 * Percent-encodes the characters that an HTTP/2 header cannot carry, so that a name
 * arrives exactly as the handshake has authenticated it. Ordinary names and addresses
 * stay unchanged, unlike with {@link java.net.URLEncoder}.
 */
final class HeaderText implements Metadata.AsciiMarshaller<String> {

	@Override
	public String toAsciiString(String value) {
		StringBuilder encoded = new StringBuilder(value.length());
		for (byte octet : value.getBytes(StandardCharsets.UTF_8)) {
			if (octet > ' ' && octet <= '~' && octet != '%') {
				encoded.append((char) octet);
			}
			else {
				HexFormat.of().toHexDigits(encoded.append('%'), octet);
			}
		}
		return encoded.toString();
	}

	/** Never throws, because the text comes from a caller that is not yet trusted. */
	@Override
	public String parseAsciiString(String serialized) {
		if (serialized.indexOf('%') < 0) {
			return serialized;
		}
		ByteArrayOutputStream decoded = new ByteArrayOutputStream(serialized.length());
		for (int i = 0; i < serialized.length(); i++) {
			if (serialized.charAt(i) == '%' && i + 2 < serialized.length()
					&& HexFormat.isHexDigit(serialized.charAt(i + 1))
					&& HexFormat.isHexDigit(serialized.charAt(i + 2))) {
				decoded.write(HexFormat.fromHexDigits(serialized, i + 1, i + 3));
				i += 2;
			}
			else {
				decoded.write(serialized.charAt(i));
			}
		}
		return decoded.toString(StandardCharsets.UTF_8);
	}

}

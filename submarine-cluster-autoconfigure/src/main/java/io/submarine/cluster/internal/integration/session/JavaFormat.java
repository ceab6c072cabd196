package io.submarine.cluster.internal.integration.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.Collections;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.RequestLimits;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ConfigurableObjectInputStream;

/**
 * Java serialization, which is the only format that all of Spring Security's types
 * support without configuration. Deserialization is restricted by fixed limits, by the
 * application's filter and by the JVM-wide filter.
 */
record JavaFormat(@Nullable ClassLoader classLoader, @Nullable ObjectInputFilter filter) implements AttributeFormat {

	/** Reading this many nested maps fills a stack of the default size. */
	private static final int MAX_READ_DEPTH = 400;

	/** Leaves half of the stack to the code that will read the attribute. */
	static final int MAX_DEPTH = MAX_READ_DEPTH / 2;

	static final int MAX_REFERENCES = 100_000;

	/**
	 * An array is allocated before its elements are read, so a few forged bytes could
	 * otherwise fill the heap. A real element occupies at least one byte, and the rest of
	 * this allowance covers the empty slots of hash tables.
	 */
	private static final int ARRAY_ELEMENTS_PER_BYTE = 2;

	private static final int EXTRA_ARRAY_ELEMENTS = 100_000;

	/** A nested object consists of at least a type code and a reference to its class. */
	private static final int MIN_BYTES_PER_LEVEL = 6;

	@Override
	public byte[] write(Object value, boolean verify) throws IOException, ClassNotFoundException {
		ByteArrayOutputStream buffer = new ByteArrayOutputStream(2048) {
			@Override
			public synchronized void write(byte[] bytes, int offset, int length) {
				// The store reports an attribute that is only somewhat too large.
				if (length > 4 * RequestLimits.VALUE_BYTES - size()) {
					throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
							"the limit is " + RequestLimits.VALUE_BYTES + " bytes for the whole session", null);
				}
				super.write(bytes, offset, length);
			}
		};
		try (Output output = new Output(buffer)) {
			output.writeObject(value);
			output.flush();
			byte[] bytes = buffer.toByteArray();
			// A trial read takes time and runs application code, so it is omitted if no
			// limit or filter can reject the value.
			if (verify && (output.hasUnusualClass || bytes.length >= MAX_DEPTH * MIN_BYTES_PER_LEVEL
					|| this.filter != null || ObjectInputFilter.Config.getSerialFilter() != null)) {
				read(bytes, MAX_DEPTH);
			}
			return bytes;
		}
	}

	@Override
	public @Nullable Object read(byte[] bytes) throws IOException, ClassNotFoundException {
		return read(bytes, MAX_READ_DEPTH);
	}

	private @Nullable Object read(byte[] bytes, int maxDepth) throws IOException, ClassNotFoundException {
		try (ObjectInputStream input = new ConfigurableObjectInputStream(new ByteArrayInputStream(bytes),
				this.classLoader)) {
			// A stream's filter replaces the JVM-wide filter unless the two are merged.
			ObjectInputFilter global = input.getObjectInputFilter();
			Limits limits = new Limits(bytes.length, maxDepth,
					(this.filter != null) ? ObjectInputFilter.merge(this.filter, global) : global);
			input.setObjectInputFilter(limits);
			try {
				return input.readObject();
			}
			catch (InvalidClassException ex) {
				// The JDK's message names neither the class nor the limit.
				throw (limits.violation != null) ? new InvalidClassException(limits.violation) : ex;
			}
		}
	}

	/** Detects the classes whose instances can be unreadable even if they are small. */
	private static final class Output extends ObjectOutputStream {

		/** Is checked like an array of its full size, but stores only one element. */
		private static final Class<?> COPIES = Collections.nCopies(2, "").getClass();

		private boolean hasUnusualClass;

		Output(OutputStream target) throws IOException {
			super(target);
		}

		@Override
		protected void annotateClass(Class<?> type) {
			Class<?> parent = type.getSuperclass();
			boolean needsConstructor = Externalizable.class.isAssignableFrom(type) || (parent != null
					&& parent != Object.class && !type.isRecord() && !Serializable.class.isAssignableFrom(parent));
			boolean jdk = type.getClassLoader() == null;
			this.hasUnusualClass |= jdk ? type == COPIES : needsConstructor;
		}

	}

	/** The filter for one stream. */
	private static final class Limits implements ObjectInputFilter {

		private final long maxElements;

		private final int maxDepth;

		private final @Nullable ObjectInputFilter configured;

		/**
		 * The total for all arrays, because nested arrays would multiply a limit per
		 * array.
		 */
		private long elements;

		private @Nullable String violation;

		Limits(long bytes, int maxDepth, @Nullable ObjectInputFilter configured) {
			this.maxElements = bytes * ARRAY_ELEMENTS_PER_BYTE + EXTRA_ARRAY_ELEMENTS;
			this.maxDepth = maxDepth;
			this.configured = configured;
		}

		@Override
		public Status checkInput(FilterInfo info) {
			this.elements += Math.max(info.arrayLength(), 0);
			if (this.elements > this.maxElements) {
				return reject("the arrays have %s elements, but the limit for an attribute of this size is %s"
					.formatted(this.elements, this.maxElements));
			}
			if (info.depth() > this.maxDepth) {
				return reject("the objects are nested more than %s levels deep".formatted(this.maxDepth));
			}
			if (info.references() > MAX_REFERENCES) {
				return reject("the attribute contains more than %s object references".formatted(MAX_REFERENCES));
			}
			Status status = (this.configured != null) ? this.configured.checkInput(info) : Status.UNDECIDED;
			if (status == Status.REJECTED) {
				return reject("the ObjectInputFilter bean or jdk.serialFilter rejects " + ((info.serialClass() != null)
						? info.serialClass().getTypeName() : "the size of the attribute"));
			}
			return status;
		}

		private Status reject(String reason) {
			this.violation = reason;
			return Status.REJECTED;
		}

	}

}

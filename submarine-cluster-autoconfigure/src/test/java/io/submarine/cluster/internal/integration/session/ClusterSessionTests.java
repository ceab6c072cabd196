package io.submarine.cluster.internal.integration.session;

import java.io.ObjectInputFilter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.session.UuidSessionIdGenerator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class ClusterSessionTests {

	private static final String BEAN = "scopedTarget.cart";

	private final AttributeSerializer serializer = new AttributeSerializer(
			new JavaFormat(getClass().getClassLoader(), null));

	private final AttributeSerializer strict = new AttributeSerializer(
			new JavaFormat(getClass().getClassLoader(), ObjectInputFilter.Config.createFilter("!*")));

	private long now;

	@Test
	void unreadableAttributeAlwaysFailsAndMakesTheSessionUnusableAfterTenMinutes() {
		ByteString unreadable = ByteString.copyFromUtf8("unreadable");
		SessionRecord failed = failToRead(load(BEAN, unreadable));
		assertThat(failed.attributes()).containsEntry(BEAN, unreadable);
		assertThat(load(failed).getAttributeNames()).containsOnly(BEAN);
		this.now += Duration.ofMinutes(10).toMillis() - 1;
		assertThat(load(failed).isUnusable()).isFalse();
		assertThat(failToRead(load(failed))).isEqualTo(failed);
		this.now++;
		assertThat(load(failed).isUnusable()).isTrue();
		failToRead(load(failed));
	}

	@ParameterizedTest
	@ValueSource(strings = { SessionChanges.REVOKED, "org.springframework.samples.SecondFactor", "submarine.depth" })
	void unreadableAttributeWhoseNameResemblesThoseOfSpringIsNotAbsent(String name) {
		ClusterSession session = load(name, ByteString.copyFromUtf8("unreadable"));
		assertThatIllegalStateException().isThrownBy(() -> session.getAttribute(name)).withMessageContaining(name);
	}

	@Test
	void sessionSurvivesTheRollbackOfAReleaseThatCouldNotReadIt() {
		SessionRecord stored = load(BEAN, this.serializer.serialize(BEAN, Duration.ofDays(1))).stored().record();
		SessionRecord failed = failToRead(load(stored, this.strict));
		this.now += Duration.ofMinutes(10).toMillis();
		assertThat(load(failed, this.strict).isUnusable()).isTrue();
		assertThat(load(failed).isUnusable()).isFalse();
	}

	@Test
	void readOnAnotherReleaseKeepsAnUnreadableAttributeProtected() {
		ClusterSession old = load(BEAN, this.serializer.serialize(BEAN, Duration.ofDays(1)));
		ClusterSession next = load(failToRead(load(old.stored().record(), this.strict)));
		assertThat(next.<Duration>getAttribute(BEAN)).hasDays(1);
		this.now += Duration.ofMinutes(10).toMillis();
		assertThat(load(next.changes().applyTo(next.stored().record()), this.strict).isUnusable()).isFalse();
	}

	@Test
	void unreadableLoginIsAbsentSoThatTheUserCanLogInAgain() {
		ClusterSession session = load("SPRING_SECURITY_CONTEXT", ByteString.copyFromUtf8("unreadable"));
		assertThat(session.<Object>getAttribute("SPRING_SECURITY_CONTEXT")).isNull();
		assertThat(session.changes().isEmpty()).isTrue();
	}

	private static SessionRecord failToRead(ClusterSession session) {
		assertThatIllegalStateException().isThrownBy(() -> session.getAttribute(BEAN)).withMessageContaining(BEAN);
		return session.changes().applyTo(session.stored().record());
	}

	@Test
	void scopedBeanWithAnUnstableSerializationOrderIsSavedOnlyIfModified() {
		Set<Object> items = new HashSet<>(
				Stream.iterate(0, (i) -> i + 1).limit(50).map((i) -> new StringBuilder("item" + i)).toList());
		ClusterSession session = load(BEAN, this.serializer.serialize(BEAN, items));
		session.setAttribute(BEAN, session.getAttribute(BEAN));
		assertThat(session.changes().isEmpty()).isTrue();
		session.<Set<Object>>getAttribute(BEAN).add("book");
		SessionChanges added = session.changes();
		assertThat(added.isEmpty()).isFalse();
		session.markSaved(added, session.stored());
		session.<Set<Object>>getAttribute(BEAN).remove("book");
		assertThat(session.changes().isEmpty()).isFalse();
	}

	@Test
	void saveDoesNotRestoreRemovedOAuth2TokensButStoresNewTokens() {
		String name = StoredAttributes.TOKENS + "github";
		ClusterSession session = load(name, this.serializer.serialize(name, "old"));
		SessionRecord removed = session.stored().record().withoutAttributes();
		assertThat(session.<String>getAttribute(name)).isEqualTo("old");
		assertThat(session.changes().applyTo(removed).attributes()).isEmpty();
		session.setAttribute(name, "new");
		assertThat(session.changes().applyTo(removed).attributes()).containsOnlyKeys(name);
	}

	@Test
	void nonSerializableLoginExceptionClearsItsAttributeInsteadOfFailingTheSave() {
		String name = "SPRING_SECURITY_LAST_EXCEPTION";
		ClusterSession session = load("cart", this.serializer.serialize("cart", "book"));
		session.setAttribute(name, new IllegalStateException("Bad credentials"));
		assertThat(session.changes().after().attributes()).containsOnlyKeys("cart", name);
		session.setAttribute(name, new Object());
		assertThat(session.changes().after().attributes()).containsOnlyKeys("cart");
	}

	@Test
	void requestThatOnlyReadsAnAttributeDeserializesItOnce() {
		AtomicInteger reads = new AtomicInteger();
		AttributeSerializer counting = new AttributeSerializer(
				new ApplicationFormat((value) -> value.toString().getBytes(StandardCharsets.UTF_8), (bytes) -> {
					reads.incrementAndGet();
					return new AtomicReference<>(new String((byte[]) bytes, StandardCharsets.UTF_8));
				}));
		ClusterSession session = load(load("cart", ByteString.copyFromUtf8("book")).stored().record(), counting);
		assertThat(session.<Object>getAttribute("cart")).hasToString("book");
		assertThat(session.changes().isEmpty()).isTrue();
		assertThat(reads).hasValue(1);
	}

	private ClusterSession load(String name, ByteString bytes) {
		return load(new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, Duration.ofMinutes(30), null,
				Map.of(name, bytes)));
	}

	private ClusterSession load(SessionRecord record) {
		return load(record, this.serializer);
	}

	private ClusterSession load(SessionRecord record, AttributeSerializer reader) {
		return new ClusterSession(new StoredSession(record, 1, false),
				new SessionStore.Settings("shop", record.timeout(), Duration.ZERO, UuidSessionIdGenerator.getInstance(),
						reader, SessionOptions.DEFAULTS, true),
				new Clock() {

					@Override
					public long nanoTime() {
						return 0;
					}

					@Override
					public long wallMillis() {
						return ClusterSessionTests.this.now;
					}

				});
	}

}

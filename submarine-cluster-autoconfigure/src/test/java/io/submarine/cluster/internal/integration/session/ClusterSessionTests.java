package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.Test;

import org.springframework.session.UuidSessionIdGenerator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class ClusterSessionTests {

	private static final String BEAN = "scopedTarget.cart";

	private final AttributeSerializer serializer = new AttributeSerializer(
			new JavaFormat(getClass().getClassLoader(), null));

	@Test
	void unreadableScopedBeanCanBeRemovedButNotOverwritten() {
		ClusterSession session = load(BEAN, ByteString.copyFromUtf8("unreadable"));
		assertThat(session.<Object>getAttribute(BEAN)).isNull();
		assertThatIllegalStateException().isThrownBy(() -> session.setAttribute(BEAN, "empty"))
			.withMessageContaining(BEAN);
		assertThat(session.changes().isEmpty()).isTrue();
		session.removeAttribute(BEAN);
		session.setAttribute(BEAN, "empty");
		assertThat(session.changes().isEmpty()).isFalse();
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

	private ClusterSession load(String name, ByteString bytes) {
		Duration timeout = Duration.ofMinutes(30);
		SessionRecord record = new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, timeout, null,
				Map.of(name, bytes));
		return new ClusterSession(new StoredSession(record, 1, false), new SessionStore.Settings("shop", timeout,
				Duration.ZERO, UuidSessionIdGenerator.getInstance(), this.serializer, SessionOptions.DEFAULTS),
				Clock.SYSTEM);
	}

}

package io.submarine.cluster.internal.client.feed;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class FeedCursorTests {

	@Test
	void cursorAfterARevisionEqualsCursorFromTheNextRevision() {
		assertThat(FeedCursor.after(6)).isEqualTo(FeedCursor.from(7));
		assertThat(FeedCursor.after(0)).isEqualTo(FeedCursor.from(1));
	}

	@Test
	void revisionsBelowOneAreRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> FeedCursor.from(0)).withMessageContaining("0");
		assertThatIllegalArgumentException().isThrownBy(() -> FeedCursor.after(-1));
		assertThatIllegalArgumentException().isThrownBy(() -> new FeedCursor(0, -1)).withMessageContaining("-1");
	}

}

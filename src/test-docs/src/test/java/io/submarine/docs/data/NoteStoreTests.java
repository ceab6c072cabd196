package io.submarine.docs.data;

import io.submarine.docs.data.NoteStore.Note;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the complete example of {@code docs/data.md}. */
@SpringBootTest(classes = NoteStoreTests.Application.class)
@DirtiesContext
class NoteStoreTests {

	@Test
	void noteIsStoredReadAndDeleted(@Autowired NoteStore store) {
		Note note = new Note("Shopping", "milk");
		store.save(7, note);
		assertThat(store.find(7)).contains(note);
		assertThat(store.findAll()).containsExactly(note);
		assertThat(store.delete(7)).isTrue();
		assertThat(store.find(7)).isEmpty();
		assertThat(store.delete(7)).isFalse();
	}

	@EnableAutoConfiguration
	@Import(NoteStore.class)
	static class Application {

	}

}

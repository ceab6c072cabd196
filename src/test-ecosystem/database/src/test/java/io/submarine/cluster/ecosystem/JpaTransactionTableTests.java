package io.submarine.cluster.ecosystem;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Transient;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.JpaTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest(classes = JpaTransactionTableTests.Application.class,
		properties = { Effects.CACHES, Effects.WITHOUT_MODULITH })
class JpaTransactionTableTests extends TransactionTableSupport {

	@Override
	boolean supportsSavepoints() {
		return false;
	}

	@Test
	void callFromAnEntityListenerDuringTheCommitBelongsToTheTransaction(@Autowired EntityManager entities) {
		assertThat(this.manager).isInstanceOf(JpaTransactionManager.class);
		Call call = new Call(true);
		Parcel parcel = new Parcel();
		parcel.onInsert = call;
		this.service.required(() -> entities.persist(parcel));
		call.verify(true);
	}

	@Entity(name = "Parcel")
	static class Parcel {

		@Id
		long id = 1;

		@Transient
		Runnable onInsert;

		@PostPersist
		void inserted() {
			this.onInsert.run();
		}

	}

	@EnableAutoConfiguration
	@Import(Beans.class)
	static class Application {

	}

}

package io.submarine.cluster.ecosystem;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.ServletWebRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Each test runs inside Spring Boot's open-in-view interceptor, like a controller method.
 * Plain SQL statements play the role of the previous lock holder.
 */
@SpringBootTest(classes = OpenInViewTests.Application.class)
class OpenInViewTests extends PostgresTestSupport {

	private final ServletWebRequest request = new ServletWebRequest(new MockHttpServletRequest());

	@Autowired
	private OpenEntityManagerInViewInterceptor openInView;

	@Autowired
	private EntityManager entities;

	@Autowired
	private Stock stock;

	@Autowired
	private ClusterLocks locks;

	@Autowired
	private TransactionTemplate transactions;

	private Item item;

	@BeforeEach
	void loadAnItemThatBecomesStale() {
		this.jdbc.sql("truncate item, account; insert into item (id, amount, tags) values (7, 0, '{}')").update();
		this.openInView.preHandle(this.request);
		this.item = this.entities.find(Item.class, 7);
		this.jdbc.sql("update item set amount = 10").update();
	}

	@AfterEach
	void completeRequest() {
		this.openInView.afterCompletion(this.request, null);
	}

	private int amount() {
		return this.jdbc.sql("select amount from item where id = 7").query(Integer.class).single();
	}

	@Test
	void lockedMethodSavesChangesToPreviouslyLoadedEntitiesAndWarnsOnceAboutStaleness(CapturedOutput output) {
		this.jdbc.sql("update item set amount = 0").update();
		List<String> tags = this.item.tags;
		this.stock.restock(() -> tags.add("new"));
		this.stock.restock(() -> tags.add("sale"));
		assertThat(this.jdbc.sql("select unnest(tags) from item").query(String.class).list()).containsExactly("new",
				"sale");
		assertThat(output).containsOnlyOnce("may be stale").contains("Stock.restock.");
	}

	@Test
	void programmaticLockWarnsAndAnExplicitRefreshPreventsTheLostUpdate(CapturedOutput output) {
		try (ClusterLock lock = this.locks.acquire("stock")) {
			assertThat(output).contains(lock + " was acquired may be stale");
			this.transactions.executeWithoutResult((status) -> {
				this.entities.refresh(this.item);
				this.item.amount++;
			});
		}
		assertThat(amount()).isEqualTo(11);
	}

	@Test
	void acquiringALockInsideATransactionWarnsAboutStaleEntities(CapturedOutput output) {
		this.transactions.execute((status) -> this.locks.acquire("stock")).close();
		assertThat(output).contains("may be stale");
	}

	@Test
	void acquiringALockWithAnEmptyPersistenceContextLogsNoWarning(CapturedOutput output) {
		this.entities.clear();
		this.locks.acquire("stock").close();
		assertThat(output).doesNotContain("may be stale");
	}

	@Test
	void optimisticLockingStillDetectsAConflict() {
		this.jdbc.sql("insert into account (id, version, balance) values (1, 0, 0)").update();
		Account account = this.entities.find(Account.class, 1);
		this.jdbc.sql("update account set version = 1").update();
		try (ClusterLock lock = this.locks.acquire("stock")) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> this.transactions.execute((status) -> account.balance++));
			assertThat(lock.isHeld()).isTrue();
		}
	}

	@Test
	void staleEntityDoesNotOverwriteTheUpdateOfThePreviousHolder() {
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> this.stock.sell(() -> this.item.amount++));
		assertThat(amount()).isEqualTo(10);
	}

	@Test
	void staleEntityIsAlsoRejectedWhenAQueryFlushesIt() {
		assertThatExceptionOfType(OptimisticLockException.class).isThrownBy(() -> this.stock.sell(() -> {
			this.item.amount++;
			this.entities.createQuery("from Item", Item.class).getResultList();
		})).withMessageContaining("attribute 'amount' has since changed");
		assertThat(amount()).isEqualTo(10);
	}

	@Test
	void valuesThatTheDatabaseHasRoundedAndUnchangedStaleEntitiesAreNoConflict() {
		Article article = new Article();
		this.transactions.executeWithoutResult((status) -> this.entities.persist(article));
		this.stock.sell(() -> article.sold++);
		assertThat(this.jdbc.sql("select sold from article").query(Integer.class).single()).isOne();
	}

	@Entity(name = "Article")
	static class Article {

		@Id
		int id;

		int sold;

		BigDecimal price = new BigDecimal("1.005");

		Instant created = Instant.ofEpochSecond(1, 123_456_789);

		@JdbcTypeCode(SqlTypes.CHAR)
		@Column(length = 10)
		String code = "tea";

	}

	@Entity(name = "Item")
	static class Item {

		@Id
		int id;

		int amount;

		List<String> tags;

	}

	@Entity(name = "Account")
	static class Account {

		@Id
		int id;

		@Version
		int version;

		int balance;

	}

	static class Stock {

		@ClusterLocked(name = "stock")
		@Transactional
		void sell(Runnable work) {
			work.run();
		}

		@ClusterLocked(name = "stock")
		@Transactional
		void restock(Runnable work) {
			work.run();
		}

	}

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

}

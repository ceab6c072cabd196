package io.submarine.cluster.compatibility;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
		this.jdbc.sql(
				"truncate item, article, customer, account cascade; insert into item (id, amount) select generate_series(1, 51), 0")
			.update();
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
	void lockedMethodSeesTheUpdatesOfPreviousHolders(CapturedOutput output) {
		this.stock.restock(() -> this.entities.find(Item.class, 7).amount++);
		assertThat(amount()).isEqualTo(11);
		this.jdbc.sql("update item set amount = 20").update();
		this.stock.restock(() -> this.entities.find(Item.class, 7).amount++);
		assertThat(amount()).isEqualTo(21);
		assertThat(output).doesNotContain("may be stale");
	}

	@Test
	void callersEntityRemainsManaged() {
		this.stock.restock(() -> this.item.amount++);
		assertThat(amount()).isEqualTo(11);
	}

	@Test
	void programmaticLockRefreshesEntitiesAndInitializedProxies() {
		Item proxy = this.entities.getReference(Item.class, 8);
		assertThat(proxy.getAmount()).isEqualTo(10);
		this.entities.getReference(Item.class, 999);
		this.jdbc.sql("update item set amount = 20").update();
		this.locks.acquire("stock").close();
		assertThat(List.of(this.item.amount, proxy.getAmount())).containsOnly(20);
	}

	@Test
	void deletedEntityIsNotFoundUnderTheLock() {
		this.jdbc.sql("delete from item").update();
		this.stock.restock(() -> assertThat(this.entities.find(Item.class, 7)).isNull());
	}

	@Test
	void unsavedChangesAreKeptWithOneWarning(CapturedOutput output) {
		for (int amount : List.of(4, 5)) {
			this.item.amount = amount;
			this.stock.restock(() -> this.item.amount += 100);
		}
		assertThat(amount()).isEqualTo(105);
		assertThat(output).containsOnlyOnce("contains unsaved changes").contains("Stock.restock.");
	}

	@Test
	void activeTransactionCausesAWarning(CapturedOutput output) {
		this.transactions.execute((status) -> this.locks.acquire("stock")).close();
		assertThat(output).contains("because a transaction is already active");
	}

	@Test
	void largePersistenceContextCausesAWarning(CapturedOutput output) {
		this.entities.createQuery("from Item", Item.class).getResultList();
		this.locks.acquire("stock").close();
		assertThat(output).contains("51 entities, which exceeds the limit of 50");
	}

	@Test
	void optimisticLockingStillDetectsAConflict(CapturedOutput output) {
		this.jdbc.sql("insert into account (id, version, balance) values (1, 0, 0)").update();
		Account account = this.entities.find(Account.class, 1);
		this.jdbc.sql("update account set version = 1").update();
		this.locks.acquire("stock").close();
		assertThat(this.item.amount).isEqualTo(10);
		assertThat(output).contains("would bypass its @Version check");
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> this.transactions.execute((status) -> account.balance++));
	}

	@ParameterizedTest
	@ValueSource(strings = { "loaded collection", "lazy collection", "reference" })
	void cascadingRefreshDoesNotBypassOptimisticLocking(String association) {
		this.jdbc.sql(
				"insert into customer (id) values (8); insert into account (id, version, balance, customer) values (1, 0, 0, 8)")
			.update();
		if (association.equals("reference")) {
			this.jdbc.sql("update account set customer = null; update customer set payer_id = 1 where id = 8").update();
		}
		Customer parent = this.entities.find(Customer.class, 8);
		Account account = association.equals("loaded collection") ? parent.accounts.iterator().next()
				: this.entities.find(Account.class, 1);
		this.jdbc.sql("update account set version = 1").update();
		this.locks.acquire("stock").close();
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> this.transactions.execute((status) -> account.balance++));
	}

	@Test
	void eagerReferenceWithoutCascadeKeepsItsVersion() {
		this.jdbc.sql("insert into account (id, version, balance) values (1, 0, 0); update item set supplier_id = 1")
			.update();
		Item supplied = this.entities.find(Item.class, 8);
		this.jdbc.sql("update account set version = 1; update item set amount = 20").update();
		this.locks.acquire("stock").close();
		assertThat(supplied.supplier.version).isZero();
		assertThat(supplied.amount).isEqualTo(20);
	}

	@Test
	void changeToACollectionThatWasLoadedBeforeTheLockIsSaved(CapturedOutput output) {
		this.jdbc.sql("insert into article (id) values (1)").update();
		List<String> tags = this.entities.find(Article.class, 1).tags;
		assertThat(tags).isEmpty();
		this.locks.acquire("stock").close();
		this.transactions.execute((status) -> tags.add("sale"));
		assertThat(this.jdbc.sql("select tags from article_tags").query(String.class).list()).containsExactly("sale");
		assertThat(output).contains("may be stale", "Article has a collection");
	}

	@Test
	void lockIsReleasedIfTheRefreshFails() {
		this.jdbc.sql("alter table item rename to moved").update();
		try {
			assertThatExceptionOfType(PersistenceException.class).isThrownBy(() -> this.locks.acquire("failing"));
			assertThat(this.locks.holder("failing")).isEmpty();
		}
		finally {
			this.jdbc.sql("alter table moved rename to item").update();
		}
	}

	@Entity(name = "Item")
	static class Item {

		@Id
		int id;

		int amount;

		@ManyToOne
		Account supplier;

		public int getAmount() {
			return this.amount;
		}

	}

	@Entity(name = "Article")
	static class Article {

		@Id
		int id;

		@ElementCollection
		List<String> tags;

	}

	@Entity(name = "Customer")
	static class Customer {

		@Id
		int id;

		@OneToMany(cascade = CascadeType.ALL)
		@JoinColumn(name = "customer")
		Set<Account> accounts;

		@ManyToOne(cascade = CascadeType.ALL)
		Account payer;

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
		void restock(Runnable work) {
			work.run();
		}

	}

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

}

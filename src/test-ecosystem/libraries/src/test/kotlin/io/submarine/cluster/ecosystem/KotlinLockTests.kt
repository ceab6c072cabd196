package io.submarine.cluster.ecosystem

import io.submarine.cluster.LockTimeoutException
import io.submarine.cluster.lock.ClusterLocked
import io.submarine.cluster.lock.ClusterLocks
import java.io.IOException
import java.time.Duration
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatExceptionOfType
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.test.annotation.DirtiesContext

@SpringBootTest(classes = [KotlinLockTests.Application::class], webEnvironment = SpringBootTest.WebEnvironment.NONE)
@DirtiesContext
@Timeout(60)
class KotlinLockTests(
	@param:Autowired val locks: ClusterLocks,
	@param:Autowired val stock: Stock,
	@param:Autowired val jobs: Jobs,
) {

	@Test
	fun lockIsHeldAcrossSuspensionsAndThreads() = runBlocking<Unit> {
		var count = 0
		val calls = List(8) {
			async(Dispatchers.Default) {
				stock.locked("counted") {
					val read = count
					withContext(Dispatchers.IO) { delay(20) }
					count = read + 1
				}
			}
		}
		calls.awaitAll()
		assertThat(count).isEqualTo(8)
	}

	@Test
	fun keyTellsLocksApartAndAWaitTimesOut() {
		locks.acquire("stock/taken").use {
			assertThat(runBlocking { stock.locked("free") { "done" } }).isEqualTo("done")
			assertThatExceptionOfType(LockTimeoutException::class.java).isThrownBy { runBlocking { stock.withShortWait("taken") } }
		}
	}

	@Test
	fun childCoroutinesReenterTheLockOneAtATime() = runBlocking<Unit> {
		var count = 0
		stock.locked("nested") {
			withContext(Dispatchers.Default) {
				repeat(8) {
					launch {
						stock.locked("nested") {
							val read = count
							stock.withShortWait("nested")
							count = read + 1
						}
					}
				}
			}
		}
		assertThat(count).isEqualTo(8)
		assertThat(locks.holder("stock/nested")).isEmpty()
	}

	@Test
	fun nullComesBack() {
		assertThat(runBlocking { stock.locked<String?>("null") { null } }).isNull()
	}

	@Test
	fun exceptionReachesTheCallerAndReleasesTheLock() {
		assertThatExceptionOfType(IOException::class.java).isThrownBy {
			runBlocking {
				stock.locked<Unit>("failed") {
					delay(1)
					throw IOException("after a suspension")
				}
			}
		}
		assertThat(locks.holder("stock/failed")).isEmpty()
	}

	@Test
	fun cancelledFunctionKeepsItsLockAndRunsToItsEnd() = runBlocking<Unit> {
		val (begun, gate, ended) = List(3) { CompletableDeferred<Unit>() }
		val call = launch {
			stock.locked("cancelled") {
				begun.complete(Unit)
				gate.await()
				ended.complete(Unit)
			}
		}
		begun.await()
		call.cancelAndJoin()
		assertThat(locks.tryAcquire("stock/cancelled", Duration.ofMillis(200))).isNull()
		gate.complete(Unit)
		ended.await()
		await().atMost(Duration.ofSeconds(30)).until { locks.holder("stock/cancelled").isEmpty }
	}

	@Test
	fun cancelledWaitNeverRuns() = runBlocking<Unit> {
		val calls = CopyOnWriteArrayList<String>()
		locks.acquire("stock/waiting").use {
			val call = launch { stock.locked("waiting") { calls.add("cancelled") } }
			delay(200)
			call.cancelAndJoin()
		}
		stock.locked("waiting") { calls.add("next") }
		assertThat(calls).containsExactly("next")
	}

	@Test
	fun functionHasTheContextOfItsCaller() {
		val name = CoroutineName("caller")
		assertThat(runBlocking(name) { stock.locked("context") { currentCoroutineContext()[CoroutineName] } }).isEqualTo(name)
	}

	@Test
	fun suspendingJobsDoNotOverlap() {
		await().atMost(Duration.ofSeconds(30)).until { jobs.delayed.ended.get() >= 3 && jobs.locked.ended.get() >= 3 && jobs.rated.ended.get() >= 3 }
		assertThat(jobs.delayed.overlaps).hasValue(0)
		assertThat(jobs.locked.overlaps).hasValue(0)
		assertThat(jobs.rated.overlaps).hasValue(0)
	}

	open class Stock {
		@ClusterLocked(name = "stock", key = "#item")
		open suspend fun <T> locked(item: String, work: suspend () -> T): T = work()

		@ClusterLocked(name = "stock", key = "#item", acquireTimeout = "100ms")
		open suspend fun withShortWait(item: String) = delay(1)
	}

	open class Jobs {
		open val delayed = Work()

		open val locked = Work()

		open val rated = Work()

		@Scheduled(fixedRate = 250, scheduler = "clusterScheduler")
		open suspend fun withRate() = rated.run()

		@Scheduled(fixedDelay = 100, scheduler = "clusterScheduler")
		open suspend fun withDelay() = delayed.run()

		@Scheduled(fixedRate = 250, scheduler = "clusterScheduler")
		@ClusterLocked(name = "job")
		open suspend fun withLock() = locked.run()
	}

	class Work {
		val ended = AtomicInteger()

		val overlaps = AtomicInteger()

		private val running = AtomicInteger()

		suspend fun run() {
			if (running.incrementAndGet() > 1) {
				overlaps.incrementAndGet()
			}
			delay(if (ended.get() < 3) 800 else 1)
			running.decrementAndGet()
			ended.incrementAndGet()
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableScheduling
	@Import(Stock::class, Jobs::class)
	class Application

}

package io.submarine.cluster.integration.processes;

import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import io.submarine.cluster.internal.transport.guard.PortGuard;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class EventLoopWatchdogTests {

	@Test
	void blockedEventLoopIsReportedAfterFiveSamplingIntervals(@TempDir Path folder) throws InterruptedException {
		EventLoopWatchdog watchdog = new EventLoopWatchdog(folder, () -> false);
		CompletableFuture<Void> done = new CompletableFuture<>();
		Thread loop = new Thread(done::join, PortGuard.THREADS + "-blocked");
		loop.start();
		try {
			Awaitility.await().until(() -> loop.getState() == Thread.State.WAITING);
			for (int i = 0; i < 5; i++) {
				watchdog.sample();
			}
			assertThat(EventLoopWatchdog.reported(folder)).doesNotContain(loop.getName());
			watchdog.sample();
			assertThat(EventLoopWatchdog.reported(folder)).contains(loop.getName(), "CompletableFuture.join");
		}
		finally {
			done.complete(null);
			loop.join();
		}
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void eventLoopThatWaitsForAFileIsReported(@TempDir Path folder) throws Exception {
		EventLoopWatchdog watchdog = new EventLoopWatchdog(folder, () -> false);
		String pipe = folder.resolve("pipe").toString();
		assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
		try (RandomAccessFile file = new RandomAccessFile(pipe, "rw")) {
			Thread loop = new Thread(new FutureTask<>(file::readByte), PortGuard.THREADS + "-reading");
			loop.start();
			try {
				Awaitility.await().untilAsserted(() -> {
					watchdog.sample();
					assertThat(EventLoopWatchdog.reported(folder)).contains(loop.getName(), "RandomAccessFile.read");
				});
			}
			finally {
				file.write(0);
				loop.join();
			}
		}
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void starvedEventLoopIsReportedOnlyIfTheOwnerOfItsLockWaitsForAFile(@TempDir Path folder) throws Exception {
		String pipe = folder.resolve("pipe").toString();
		assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
		Supplier<String> report = () -> {
			EventLoopWatchdog watchdog = new EventLoopWatchdog(folder, () -> true);
			for (int i = 0; i < 6; i++) {
				watchdog.sample();
			}
			return EventLoopWatchdog.reported(folder);
		};
		ReentrantLock lock = new ReentrantLock();
		Thread loop = new Thread(lock::lock, PortGuard.THREADS + "-starved");
		lock.lock();
		try (RandomAccessFile file = new RandomAccessFile(pipe, "rw")) {
			loop.start();
			Awaitility.await().until(() -> loop.getState() == Thread.State.WAITING);
			assertThat(report.get()).doesNotContain(loop.getName());
			FutureTask<String> reported = new FutureTask<>(() -> {
				try {
					return Awaitility.await().until(report::get, (text) -> text.contains(loop.getName()));
				}
				finally {
					file.write(0);
				}
			});
			new Thread(reported).start();
			file.readByte();
			assertThat(reported.get()).contains("ReentrantLock.lock");
		}
		finally {
			lock.unlock();
			loop.join();
		}
	}

}

package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

class LogQueueTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final boolean bypassed = LogQueue.isBypassed();

	private final Logger logger = (Logger) LoggerFactory.getLogger(LogQueueTests.class);

	private final LogQueue queue = new LogQueue(this.logger);

	private final Queue<ILoggingEvent> written = new ConcurrentLinkedQueue<>();

	private final CompletableFuture<Void> entered = new CompletableFuture<>();

	private final CompletableFuture<Void> released = new CompletableFuture<>();

	@BeforeEach
	void blockTheLog() {
		System.setProperty(LogQueue.BYPASS, "false");
		AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {

			@Override
			protected void append(ILoggingEvent event) {
				if (LogQueueTests.this.entered.complete(null)) {
					LogQueueTests.this.released.join();
					return;
				}
				if (event.getMessage().startsWith("fail")) {
					throw new OutOfMemoryError("simulated");
				}
				event.prepareForDeferredProcessing();
				LogQueueTests.this.written.add(event);
			}

		};
		appender.start();
		this.logger.setLevel(ch.qos.logback.classic.Level.INFO);
		this.logger.setAdditive(false);
		this.logger.addAppender(appender);
		log(Level.INFO, "block");
		this.entered.join();
	}

	@AfterEach
	void restore() {
		drain();
		this.logger.detachAndStopAllAppenders();
		System.setProperty(LogQueue.BYPASS, Boolean.toString(this.bypassed));
	}

	@Test
	void controlCharactersAreEscapedInTheMessageAndInItsExceptions() {
		Exception failure = new IllegalStateException("plain", new IllegalArgumentException("bad\nERROR forged"));
		failure.addSuppressed(new IllegalStateException("also\nERROR forged", failure));
		log(Level.WARN, "Topic a\rb of {}", "c\nERROR $1 \u001B[2J\u2028", failure);
		assertThat(drain()).singleElement().asString().startsWith("Topic a\\rb of c\\nERROR $1 \\u001b[2J\\u2028");
		assertThat(ThrowableProxyUtil.asString(this.written.remove().getThrowableProxy()))
			.contains("java.lang.IllegalArgumentException: bad\\nERROR forged", "also\\nERROR forged",
					"LogQueueTests.controlCharactersAreEscaped")
			.doesNotContain("\nERROR");
	}

	@Test
	void messageKeepsItsThreadNameContextArgumentsAndCause() {
		StringBuilder state = new StringBuilder("before {}");
		MDC.put("trace", "7");
		log(Level.WARN, "State {} of {}", state, null, new IllegalStateException("cause"));
		MDC.remove("trace");
		state.setLength(0);
		assertThat(drain()).singleElement().asString().startsWith("State before {} of null");
		ILoggingEvent event = this.written.remove();
		assertThat(event.getThreadName()).isEqualTo(Thread.currentThread().getName());
		assertThat(event.getMDCPropertyMap()).containsEntry("trace", "7");
		assertThat(event.getThrowableProxy().getMessage()).isEqualTo("cause");
	}

	@Test
	void fullQueueReservesSpaceForErrorsAndReportsTheNumberOfDroppedMessages() {
		// Waiting for each message would take more than a minute.
		assertTimeout(LIMIT, () -> {
			for (int i = 0; i < LogQueue.CAPACITY; i++) {
				log(Level.INFO, "routine");
			}
		});
		for (int i = 0; i <= LogQueue.RESERVED; i++) {
			log(Level.ERROR, "important");
		}
		assertThat(this.queue.dropped()).isEqualTo(1025);
		List<String> messages = drain();
		assertThat(messages).filteredOn((message) -> message.startsWith("important")).hasSize(LogQueue.RESERVED);
		assertThat(messages).filteredOn((message) -> message.startsWith("Dropped 1025 log messages")).hasSize(1);
	}

	@Test
	void flushReturnsAfterItsTimeoutAndKeepsTheMessages() {
		log(Level.INFO, "last");
		this.queue.flush(Duration.ofMillis(1));
		assertThat(this.written).isEmpty();
		assertThat(drain()).hasSize(1);
	}

	@Test
	void errorOfAnAppenderLosesOnlyOneMessage() {
		log(Level.INFO, "fail");
		log(Level.INFO, "next");
		assertThat(drain()).satisfiesExactly((message) -> assertThat(message).startsWith("next"),
				(message) -> assertThat(message).startsWith("Dropped 1 "));
	}

	@Test
	void interruptedThreadLogsAndStaysInterrupted() {
		Thread.currentThread().interrupt();
		log(Level.INFO, "interrupted");
		this.queue.flush(LIMIT);
		assertThat(Thread.interrupted()).isTrue();
		assertThat(drain()).hasSize(1);
	}

	@Test
	void delayedLogMessageSaysHowLongAgoItWasLogged() {
		this.queue.add(new LogMessage(this.logger, Level.INFO, null, "late", List.of(), null, "caller", Map.of(),
				System.nanoTime() - Duration.ofSeconds(100).toNanos()));
		assertThat(drain()).singleElement().asString().matches("late \\[logged 1\\d\\d s ago]");
	}

	private void log(Level level, String pattern, Object... arguments) {
		this.queue.add(LogMessage.of(this.logger, level, null, pattern, arguments, null));
	}

	private List<String> drain() {
		this.released.complete(null);
		this.queue.flush(LIMIT);
		return this.written.stream().map(ILoggingEvent::getFormattedMessage).toList();
	}

}

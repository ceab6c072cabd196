package io.submarine.cluster.test;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the threads that are running the application's code for one instance.
 * <p>
 * A thread inherits the context class loader of its creator, so an empty class loader
 * marks the threads of an instance. It also marks any thread that a library shares across
 * the JVM, if this instance was the first to need that thread. A thread therefore counts
 * only while its stack contains a class of the application.
 */
final class ApplicationThreads {

	/** Reactor's global threads run the application's code for all instances. */
	private static final Pattern SHARED = Pattern.compile("(boundedElastic|parallel|single|reactor)-.*");

	private final ClassLoader marker;

	private final List<String> packages;

	ApplicationThreads(ClassLoader parent, List<Class<?>> sources) {
		this.marker = new ClassLoader(parent) {
		};
		this.packages = sources.stream().map((source) -> source.getPackageName() + ".").toList();
	}

	/**
	 * Starts a thread that belongs to the instance, as do all threads that it creates.
	 */
	Thread start(String name, Runnable task) {
		Thread thread = new Thread(task, name);
		thread.setContextClassLoader(this.marker);
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	/** Interrupts the threads and returns their names. */
	List<String> interrupt() {
		List<Thread> busy = Thread.getAllStackTraces()
			.entrySet()
			.stream()
			.filter((thread) -> isMarked(thread.getKey()) && Stream.of(thread.getValue()).anyMatch(this::isApplication))
			.map(Map.Entry::getKey)
			.toList();
		busy.forEach(Thread::interrupt);
		return busy.stream().map(Thread::getName).toList();
	}

	private boolean isMarked(Thread thread) {
		return this.marker.equals(thread.getContextClassLoader()) && !thread.equals(Thread.currentThread())
				&& !SHARED.matcher(thread.getName()).matches();
	}

	private boolean isApplication(StackTraceElement frame) {
		return this.packages.stream().anyMatch(frame.getClassName()::startsWith);
	}

}

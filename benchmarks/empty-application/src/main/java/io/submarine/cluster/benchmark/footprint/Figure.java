package io.submarine.cluster.benchmark.footprint;

/** The figures that are measured. CPU times include the JVM's compilers. */
enum Figure {

	STARTUP("Startup until healthy, ms", 0),

	STARTUP_CPU("CPU time until healthy, ms", 0),

	CACHED_STARTUP("Startup with an AOT cache, ms", 0),

	CLASSES("Loaded classes", 0),

	IDLE_CPU("Idle CPU, % of a core", 2),

	WAKE_UPS("Idle wake-ups per second", 1),

	JVM_WAKE_UPS("  of which JIT, GC and VM", 1),

	THREADS("Threads", 0),

	HEAP("Live heap, MB", 1),

	RESIDENT("Resident memory, MB", 0),

	LINES("Log messages", 0),

	WARNINGS("Warnings and errors", 0),

	JARS("Jars, MB", 1);

	final String title;

	final int decimals;

	Figure(String title, int decimals) {
		this.title = title;
		this.decimals = decimals;
	}

}

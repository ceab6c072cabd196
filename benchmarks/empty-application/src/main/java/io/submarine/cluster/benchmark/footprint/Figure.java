package io.submarine.cluster.benchmark.footprint;

/** The figures that are measured. */
enum Figure {

	/** From the start of the JVM until the context has started. */
	START("ms until the context has started"),

	/** Of all threads in that time, the JVM's compilers among them. */
	PROCESSOR("ms of processor time until then"),

	/** The start with an AOT cache from an earlier run. */
	CACHED_START("ms of a start with an AOT cache"),

	/** Live objects on the heap. */
	HEAP("MiB of live heap"),

	/** The resident memory of the process. */
	RESIDENT("MiB resident"),

	/** Including those of the JVM. */
	THREADS("threads"),

	/** Of all threads, the JVM's compilers among them; 10,000 is 1 % of a core. */
	IDLE("us of processor per idle second"),

	/** Level INFO and above. */
	LINES("lines of log"),

	/** Warnings and errors. */
	WARNINGS("of them above INFO"),

	/** All jars. */
	JARS("MB of jars");

	private final String title;

	Figure(String title) {
		this.title = title;
	}

	String title() {
		return this.title;
	}

}

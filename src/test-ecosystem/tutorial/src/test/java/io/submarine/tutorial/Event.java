package io.submarine.tutorial;

/** The events of the side-by-side test. {@link Deployment} performs them. */
enum Event {

	ROLLING_UPDATE("Rolling update"),

	RECREATE("`Recreate`"),

	GRACE_PERIOD_KILL("Kill after the grace period"),

	CRASH("Crash"),

	CRASH_LOOP("Crash loop"),

	BROKEN_RELEASE("Broken release"),

	DATABASE_RESTART("Database restart");

	final String title;

	Event(String title) {
		this.title = title;
	}

}

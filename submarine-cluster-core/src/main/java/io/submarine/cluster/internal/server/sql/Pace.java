package io.submarine.cluster.internal.server.sql;

/**
 * How often an instance appends rows with commands, according to the times in the log.
 *
 * @param lastMillis the time of the last row
 * @param intervalMillis the moving average of the time between two rows
 */
record Pace(long lastMillis, double intervalMillis) {

	/** Longer times are cut to this limit, so that the average soon forgets a pause. */
	private static final double MAX_MILLIS = 100;

	/**
	 * The longest interval of a busy instance, in appends. Two instances that respond to
	 * each other need more than two appends for each turn, and depend on notifications.
	 */
	private static final double BUSY_APPENDS = 1.75;

	private static final double SILENT_APPENDS = 4;

	static final Pace IDLE = new Pace(0, MAX_MILLIS);

	/** Adds a time to a moving average, which tolerates the jitter of a busy machine. */
	static double average(double averageMillis, double millis) {
		return averageMillis + (Math.min(millis, MAX_MILLIS) - averageMillis) / 8;
	}

	/** Returns the time without a row after which an instance is no longer busy. */
	static double silenceMillis(double appendMillis) {
		return Math.min(SILENT_APPENDS * appendMillis, MAX_MILLIS);
	}

	Pace after(long rowMillis) {
		return new Pace(rowMillis, average(this.intervalMillis, (double) Math.abs(rowMillis - this.lastMillis)));
	}

	/** Returns whether the instance appends one row after another. */
	boolean isBusy(long nowMillis, double appendMillis) {
		return this.intervalMillis <= Math.min(BUSY_APPENDS * appendMillis, MAX_MILLIS / 2)
				&& Math.abs(nowMillis - this.lastMillis) <= silenceMillis(appendMillis);
	}

}

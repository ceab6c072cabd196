package io.submarine.tutorial.additions;

import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Prints when all beans have been created, which ends the part of startup that mostly
 * depends on the CPU.
 */
public class StartupMarker implements SmartInitializingSingleton {

	/** The output that precedes the time in milliseconds since the epoch. */
	public static final String PREFIX = "All beans were created at ";

	@Override
	public void afterSingletonsInstantiated() {
		System.out.println(PREFIX + System.currentTimeMillis());
	}

}

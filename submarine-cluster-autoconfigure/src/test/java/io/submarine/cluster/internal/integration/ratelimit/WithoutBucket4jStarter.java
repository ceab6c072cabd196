package io.submarine.cluster.internal.integration.ratelimit;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/**
 * Turns off Bucket4j's starter in the tests of this module, whose class path lacks the
 * starter's dependencies. The compatibility tests run the starter.
 */
class WithoutBucket4jStarter implements AutoConfigurationImportFilter {

	@Override
	public boolean[] match(String[] candidates, AutoConfigurationMetadata metadata) {
		boolean[] matches = new boolean[candidates.length];
		for (int i = 0; i < candidates.length; i++) {
			matches[i] = candidates[i] == null || !candidates[i].startsWith("com.giffing.");
		}
		return matches;
	}

}

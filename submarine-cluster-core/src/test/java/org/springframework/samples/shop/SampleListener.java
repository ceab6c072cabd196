package org.springframework.samples.shop;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.DeadLetter;

/**
 * A listener bean whose package is named like the packages of Spring's sample
 * applications.
 */
public class SampleListener {

	@ClusterEventListener(id = "sample")
	void on(DeadLetter letter) {
	}

}

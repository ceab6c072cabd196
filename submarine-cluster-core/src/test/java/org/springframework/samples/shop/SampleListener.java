package org.springframework.samples.shop;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.DeadLetter;

/** A bean in a package such as those of Spring's sample applications. */
public class SampleListener {

	@ClusterEventListener(id = "sample")
	void on(DeadLetter letter) {
	}

}

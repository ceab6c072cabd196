package io.submarine.sample.members;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.sample.web.NotFoundException;

import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that returns this interpreter's member record. It is served on the port
 * that the interpreter registers as {@code INTP_TSERVER_PORT}, so a caller can verify
 * that it has reached the expected interpreter.
 */
@RestController
@Profile("interpreter")
class InterpreterController {

	@GetMapping("/interpreter")
	ClusterMember self(Cluster cluster) {
		return cluster.self()
			.orElseThrow(() -> new NotFoundException("This interpreter has not registered with the cluster yet"));
	}

}

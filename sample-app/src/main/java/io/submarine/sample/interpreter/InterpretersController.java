package io.submarine.sample.interpreter;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.Cluster;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that starts and stops interpreters.
 */
@RestController
@RequestMapping("/api/interpreters")
class InterpretersController {

	private final Interpreters interpreters;

	InterpretersController(Interpreters interpreters) {
		this.interpreters = interpreters;
	}

	/**
	 * Starts an interpreter for a group. Responds with status 202 if the interpreter is
	 * starting, or with status 200 if the group already has a running interpreter.
	 */
	@PostMapping
	CompletableFuture<ResponseEntity<InterpreterPlace>> start(RawJson body, Cluster cluster) {
		String groupId = JsonBody.read(body, Wanted.class).groupId();
		if (groupId == null || !groupId.matches("[A-Za-z0-9_-]{1,64}")) {
			throw new BadRequestException(
					"'%s' is not a valid groupId. It must consist of 1 to 64 letters, digits, '-' or '_'."
						.formatted(groupId),
					null);
		}
		return this.interpreters.start(cluster, groupId)
			.thenApply((place) -> ResponseEntity.status(place.state().equals("STARTING") ? 202 : 200).body(place));
	}

	@DeleteMapping("/{groupId}")
	ResponseEntity<Void> stop(@PathVariable("groupId") String groupId, Cluster cluster) {
		this.interpreters.stop(cluster, groupId);
		return ResponseEntity.accepted().build();
	}

	/**
	 * The request body for starting an interpreter.
	 *
	 * @param groupId the interpreter group to start
	 */
	record Wanted(@Nullable String groupId) {

	}

}

package io.submarine.sample.metadata;

import java.time.Duration;
import java.util.concurrent.Callable;

import io.submarine.cluster.Cluster;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.NotFoundException;
import io.submarine.sample.web.RawJson;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that grants, renews and revokes leases. An entry that is attached to a
 * lease is deleted when the lease expires or is revoked.
 */
@RestController
@RequestMapping("/api/leases")
class LeaseController {

	@PostMapping
	@ResponseStatus(HttpStatus.CREATED)
	Callable<LeaseJson> grant(RawJson body, Cluster cluster) {
		long ttlMillis = JsonBody.read(body, GrantRequest.class).ttlMillis();
		if (ttlMillis < 1) {
			throw new BadRequestException("'ttlMillis' must be positive, but was %s".formatted(ttlMillis), null);
		}
		return () -> new LeaseJson(cluster.metadata().leases().grant(Duration.ofMillis(ttlMillis)), ttlMillis);
	}

	@PutMapping("/{id}")
	Callable<LeaseJson> keepAlive(@PathVariable("id") long id, Cluster cluster) {
		long lease = existing(id);
		return () -> new LeaseJson(lease, cluster.metadata().leases().keepAlive(lease).toMillis());
	}

	@DeleteMapping("/{id}")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	Callable<Void> revoke(@PathVariable("id") long id, Cluster cluster) {
		long lease = existing(id);
		return () -> {
			cluster.metadata().leases().revoke(lease);
			return null;
		};
	}

	private static long existing(long id) {
		if (id < 1) {
			throw new NotFoundException("Lease %s does not exist".formatted(id));
		}
		return id;
	}

	record GrantRequest(long ttlMillis) {

	}

	record LeaseJson(long id, long ttlMillis) {

	}

}

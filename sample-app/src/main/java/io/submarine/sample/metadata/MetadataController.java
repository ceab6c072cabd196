package io.submarine.sample.metadata;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.Consistency;
import io.submarine.sample.web.EntityTags;
import io.submarine.sample.web.Key;
import io.submarine.sample.web.NotFoundException;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that reads and writes entries in the key-value store. The handler
 * methods are asynchronous, so requests that are waiting for the cluster to regain its
 * quorum do not occupy web server threads and do not block other requests.
 */
@RestController
@RequestMapping(MetadataController.PATH)
class MetadataController {

	static final String PATH = "/api/metadata";

	private static final String KEYS = PATH + "/";

	@PutMapping("/{*key}")
	CompletableFuture<ResponseEntity<EntryJson>> put(RawJson value, @Key(after = KEYS) String key, Cluster cluster,
			@RequestHeader HttpHeaders headers, @RequestParam(name = "lease", required = false) @Nullable Long lease) {
		if (lease != null && lease < 1) {
			throw new BadRequestException("'lease' must be positive, but was %s".formatted(lease), null);
		}
		WriteOptions[] options = (lease != null) ? new WriteOptions[] { WriteOptions.lease(lease) }
				: new WriteOptions[0];
		return Preconditions.of(headers).apply((version) -> {
			if (version == Preconditions.ANY) {
				return cluster.metadata().async().put(key, value.bytes(), options);
			}
			Transaction put = Transaction.when(key).hasVersion(version).thenPut(key, value.bytes(), options);
			return cluster.metadata()
				.async()
				.commit(put)
				.thenApply((done) -> done.entry(key, byte[].class).orElseThrow());
		}).thenApply((stored) -> {
			EntryJson entry = EntryJson.of(stored);
			HttpStatus status = (entry.version() == 1) ? HttpStatus.CREATED : HttpStatus.OK;
			return ResponseEntity.status(status).eTag(entry.etag()).body(entry);
		});
	}

	@GetMapping("/{*key}")
	CompletableFuture<ResponseEntity<EntryJson>> get(@Key(after = KEYS) String key, Cluster cluster,
			@RequestParam(name = "consistency", defaultValue = "LINEARIZABLE") Consistency consistency) {
		// A local read uses list(), whose result includes the revision and staleness. A
		// key with a trailing slash is invalid, but list() would accept it as a prefix,
		// so such a key is passed to getEntry(), which rejects it.
		return (consistency == Consistency.LOCAL && !key.endsWith("/")) ? cluster.metadata()
			.async()
			.list(key, byte[].class, ReadOptions.local(), ReadOptions.limit(1))
			.thenApply((found) -> {
				HttpHeaders headers = new HttpHeaders();
				headers.set("X-Revision", Long.toString(found.revision()));
				headers.set("X-Staleness-Millis", Long.toString(found.staleness().toMillis()));
				return answer(key, found.entries().stream().filter((entry) -> entry.key().equals(key)).findFirst(),
						headers);
			}) : cluster.metadata()
				.async()
				.getEntry(key, byte[].class)
				.thenApply((entry) -> answer(key, entry, new HttpHeaders()));
	}

	private static ResponseEntity<EntryJson> answer(String key, Optional<MetadataEntry<byte[]>> found,
			HttpHeaders headers) {
		EntryJson entry = found.map(EntryJson::of)
			.orElseThrow(() -> new NotFoundException("Key '%s' does not exist".formatted(key), headers));
		return ResponseEntity.ok().headers(headers).eTag(entry.etag()).body(entry);
	}

	@DeleteMapping("/{*key}")
	CompletableFuture<ResponseEntity<Void>> delete(@Key(after = KEYS) String key, Cluster cluster,
			@RequestHeader HttpHeaders headers) {
		EntityTags.reject(headers, HttpHeaders.IF_NONE_MATCH);
		return Preconditions.of(headers)
			.apply((version) -> cluster.metadata()
				.async()
				.delete(key,
						(version > 0) ? new WriteOptions[] { WriteOptions.ifVersion(version) } : new WriteOptions[0]))
			.handle((result, failure) -> deleted(key, result, Preconditions.cause(failure)));
	}

	@GetMapping
	CompletableFuture<PrefixPage> list(Cluster cluster, @RequestParam(name = "prefix", defaultValue = "") String prefix,
			@RequestParam(name = "limit", required = false) @Nullable Integer limit,
			@RequestParam(name = "after", defaultValue = "") String after,
			@RequestParam(name = "consistency", defaultValue = "LINEARIZABLE") Consistency consistency) {
		if (limit != null && limit < 1) {
			throw new BadRequestException("'limit' must be positive, but was %s".formatted(limit), null);
		}
		return PrefixPage.read(cluster.metadata().async(), prefix,
				(limit != null) ? Math.min(limit, PrefixPage.MAX) : PrefixPage.MAX, after, consistency);
	}

	private static ResponseEntity<Void> deleted(String key, @Nullable Boolean result, @Nullable Throwable failure) {
		boolean absent = (result != null) ? !result
				: failure instanceof VersionConflictException conflict && conflict.found() == 0;
		if (absent) {
			throw new NotFoundException("Key '%s' does not exist".formatted(key));
		}
		if (failure != null) {
			throw new CompletionException(failure);
		}
		return ResponseEntity.noContent().build();
	}

}

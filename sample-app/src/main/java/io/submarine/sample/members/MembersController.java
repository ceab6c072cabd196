package io.submarine.sample.members;

import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberReport;
import io.submarine.sample.web.NotFoundException;

import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that returns the cluster members known to this instance. Without a
 * quorum, the data may be stale. The {@code X-Revision} and {@code X-Staleness-Millis}
 * response headers indicate how current it is.
 */
@RestController
@RequestMapping("/api/members")
class MembersController {

	@GetMapping
	ResponseEntity<List<MemberJson>> members(Cluster cluster) {
		ClusterMembers directory = cluster.members();
		Map<String, MemberReport> reports = directory.reports();
		return answer(cluster,
				directory.list().stream().map((member) -> MemberJson.of(member, directory, reports)).toList());
	}

	@GetMapping("/{*id}")
	ResponseEntity<MemberJson> member(@PathVariable("id") String path, Cluster cluster) {
		String id = path.substring(1);
		ClusterMembers directory = cluster.members();
		Map<String, MemberReport> reports = directory.reports();
		return answer(cluster,
				directory.find(id)
					.map((member) -> MemberJson.of(member, directory, reports))
					.orElseThrow(() -> new NotFoundException("Member '%s' does not exist".formatted(id))));
	}

	private static <T> ResponseEntity<T> answer(Cluster cluster, T body) {
		ClusterView view = cluster.view();
		return ResponseEntity.ok()
			.header("X-Revision", Long.toString(view.revision()))
			.header("X-Staleness-Millis", Long.toString(view.staleness().toMillis()))
			.body(body);
	}

}

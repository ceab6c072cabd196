package io.submarine.docs.members;

import java.net.URI;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.member.ClusterMembers;

import org.springframework.stereotype.Component;

@Component
class InstanceAddresses {

	private final ClusterMembers members;

	InstanceAddresses(ClusterMembers members) {
		this.members = members;
	}

	List<URI> baseUris() {
		return this.members.list()
			.stream()
			.filter((member) -> member.state() == ClusterMember.State.UP)
			.map(ClusterMember::uri)
			.filter(Objects::nonNull)
			.toList();
	}

}

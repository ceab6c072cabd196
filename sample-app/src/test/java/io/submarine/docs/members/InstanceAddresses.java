package io.submarine.docs.members;

import java.net.URI;
import java.util.List;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.discovery.ClusterDirectory;

import org.springframework.stereotype.Component;

@Component
class InstanceAddresses {

	private final ClusterDirectory members;

	InstanceAddresses(ClusterDirectory members) {
		this.members = members;
	}

	List<URI> baseUris() {
		return this.members.all()
			.stream()
			.filter((member) -> member.state() == ClusterMember.State.UP)
			.flatMap((member) -> member.uri().stream())
			.toList();
	}

}

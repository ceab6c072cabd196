package io.submarine.guide;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.autoconfigure.ClusterCustomizer;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.workbench.NoteEvent;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.web.cors.CorsUtils;

/** Contains the example beans that appear in the documentation. */
@Configuration(proxyBeanMethods = false)
class Beans {

	final List<String> newNotes = new CopyOnWriteArrayList<>();

	final Banner banner = new Banner(new CopyOnWriteArrayList<>());

	// @formatter:off
	@EventListener
	void onStatus(ClusterStatusChangedEvent event) {
		this.banner.show(event.status() == ClusterStatus.READ_ONLY);
	}

	@OnNewNote
	void created(NoteEvent event) {
		this.newNotes.addAll(event.noteIds());
	}

	@Bean
	ClusterCustomizer jraftMetrics() {
		return (options) -> options.customizeNode((node) -> node.setEnableMetrics(true));
	}

	@Bean
	ClusterCustomizer options() {
		return (options) -> {
			options.setWatchThreads(8);
			options.customizeRaft((raft) -> raft.setMaxBodySize(1 << 20));
		};
	}

	@Bean
	ClusterMemberCustomizer zone() {
		return (attributes) -> attributes.put("zone", "a");
	}

	List<ClusterMember> neighbours(ClusterMembers directory) {
		return directory.list().stream().filter((member) -> "a".equals(member.attribute("zone"))).toList();
	}

	@Bean
	Filter ownPagesOnly() {
		Set<String> names = Set.of("localhost", "127.0.0.1", "notes.example");
		return (request, response, chain) -> {
			HttpServletRequest asked = (HttpServletRequest) request;
			if (names.contains(asked.getServerName()) && !CorsUtils.isCorsRequest(asked)) {
				chain.doFilter(request, response);
			}
			else {
				((HttpServletResponse) response).sendError(403);
			}
		};
	}
	// @formatter:on

	record Banner(List<Boolean> shown) {

		void show(boolean readOnly) {
			this.shown.add(readOnly);
		}

	}

}

package io.submarine.cluster.ecosystem;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;

import org.springframework.context.annotation.Bean;

/** A session listener that acts on only one instance. */
class SessionAudit {

	final List<String> records = new CopyOnWriteArrayList<>();

	@Bean
	LeaderElection auditor(ClusterLocks locks) {
		return locks.election("auditor");
	}

	@Bean
	HttpSessionListener audit(LeaderElection auditor) {
		return new HttpSessionListener() {

			@Override
			public void sessionDestroyed(HttpSessionEvent event) {
				if (auditor.isLeader()) {
					writeAuditRecord(event.getSession());
				}
			}

		};
	}

	private void writeAuditRecord(HttpSession session) {
		this.records.add(session.getId());
	}

}

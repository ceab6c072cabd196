package io.submarine.cluster.ecosystem;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.stereotype.Service;

@Service
class UserSessions {

	private final FindByIndexNameSessionRepository<?> sessions;

	UserSessions(FindByIndexNameSessionRepository<?> sessions) {
		this.sessions = sessions;
	}

	void logOutEverywhere(String userName) {
		this.sessions.findByPrincipalName(userName).keySet().forEach(this.sessions::deleteById);
	}

}

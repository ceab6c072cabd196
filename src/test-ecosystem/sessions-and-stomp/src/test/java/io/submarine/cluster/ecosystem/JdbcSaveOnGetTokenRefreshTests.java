package io.submarine.cluster.ecosystem;

import org.springframework.boot.builder.SpringApplicationBuilder;

/** In this save mode, a request saves every attribute that it has read. */
class JdbcSaveOnGetTokenRefreshTests extends JdbcTokenRefreshTests {

	@Override
	SpringApplicationBuilder application() {
		return super.application().properties("spring.session.jdbc.save-mode=ON_GET_ATTRIBUTE");
	}

}

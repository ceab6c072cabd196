package io.submarine.sample.notebook;

import io.submarine.sample.cluster.Clusters;
import io.submarine.sample.interpreter.ParagraphRuns;
import io.submarine.sample.note.Notes;
import io.submarine.sample.web.PageAddresses;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.web.socket.config.annotation.EnableWebSocket;
import org.springframework.web.socket.config.annotation.WebSocketConfigurer;

/**
 * Configures the notebook's WebSocket endpoint. It is active only on servers, because
 * interpreters only execute code.
 */
@Configuration(proxyBeanMethods = false)
@EnableWebSocket
@Profile("!interpreter")
class NotebookConfiguration {

	@Bean
	Browsers browsers() {
		return new Browsers();
	}

	@Bean
	FolderChanges folderChanges(Clusters clusters) {
		return new FolderChanges(new Notes(clusters.primary().metadata()).folders());
	}

	@Bean
	NotebookServer notebookServer(Browsers browsers, Clusters clusters, PageAddresses pages, ParagraphRuns runs,
			FolderChanges folders, JsonMapper mapper, Environment environment) {
		return new NotebookServer(browsers, clusters, pages, runs, folders, mapper, environment);
	}

	@Bean
	NoteListener noteListener(Browsers browsers, Clusters clusters, JsonMapper mapper) {
		return new NoteListener(browsers, clusters, mapper);
	}

	@Bean
	WebSocketConfigurer notebookSocket(NotebookServer server) {
		// Allow all origins here, because ForeignPageFilter has already rejected
		// cross-site requests.
		return (registry) -> registry.addHandler(server, "/ws").setAllowedOriginPatterns("*");
	}

}

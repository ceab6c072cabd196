package io.submarine.sample.notebook;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.sample.cluster.Clusters;
import io.submarine.sample.note.NoteChange;
import io.submarine.sample.note.Notes;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.web.socket.CloseStatus;

/**
 * Forwards note changes that were made on any server to the browsers that are connected
 * to this server. The updated note is read locally, because this server has already
 * applied the change by the time it receives the event.
 */
class NoteListener {

	private final Browsers browsers;

	private final JsonMapper mapper;

	private final Notes notes;

	NoteListener(Browsers browsers, Clusters clusters, JsonMapper mapper) {
		this.browsers = browsers;
		this.mapper = mapper;
		Cluster cluster = clusters.primary();
		this.notes = new Notes(cluster.metadata());
	}

	@OnNote(id = "notebook")
	void changed(ClusterEvent<NoteEvent> event) {
		if (this.browsers.isEmpty()) {
			return;
		}
		NoteEvent what = event.payload();
		for (String noteId : what.noteIds()) {
			NoteChanged data = NoteChanged.read(this.notes, new NoteChange(noteId, event.revision()),
					what.paragraphId(), what.subject());
			this.browsers
				.sendToAll(this.mapper.writeValueAsString(new NotebookMessage(what.type().name(), data, null)));
		}
	}

	/**
	 * Disconnects all browsers when this server has missed events from the change feed.
	 * The browsers then reconnect and reload everything that they display.
	 */
	@ClusterEventListener
	void missed(FeedGap gap) {
		this.browsers.closeAll(CloseStatus.SERVICE_RESTARTED);
	}

}

package io.submarine.sample.events;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.sample.web.RawJson;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that publishes an event, either to all members or to the member named
 * by the {@code target} parameter.
 */
@RestController
class EventsController {

	private final EventTypes types;

	EventsController(EventTypes types) {
		this.types = types;
	}

	@PostMapping("/api/events/{type}")
	@ResponseStatus(HttpStatus.ACCEPTED)
	PublishedEvent publish(RawJson body, @PathVariable("type") String type,
			@RequestParam(name = "target", defaultValue = "") String target, Cluster cluster) {
		Object event = this.types.read(type, body);
		return target.isEmpty() ? cluster.events().publish(event) : cluster.events().send(target, event);
	}

}

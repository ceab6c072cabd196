package io.submarine.sample.events;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.ShutdownRequest;
import io.submarine.sample.SampleApplication;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.RawJson;
import io.submarine.sample.web.TooLargeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts JSON request bodies to event objects. It supports the event types declared by
 * this application and three of the library's event types.
 */
@Component
class EventTypes {

	/**
	 * The maximum length of an event's JSON. The library checks its own limit only after
	 * the event has been bound to objects, which could fill the heap.
	 */
	private static final int MAX_LENGTH = 1024 * 1024;

	private final JsonMapper mapper;

	/**
	 * The payload classes, keyed by event type name. The classpath is scanned on first
	 * use.
	 */
	private final SingletonSupplier<Map<String, Class<?>>> types = SingletonSupplier.of(EventTypes::find);

	EventTypes(JsonMapper mapper) {
		this.mapper = mapper;
	}

	private static Map<String, Class<?>> find() {
		ClassPathScanningCandidateComponentProvider scanner = new ClassPathScanningCandidateComponentProvider(false);
		scanner.addIncludeFilter(new AnnotationTypeFilter(ClusterEventType.class, false));
		Stream<Class<?>> own = scanner.findCandidateComponents(SampleApplication.class.getPackageName())
			.stream()
			.map(BeanDefinition::getBeanClassName)
			.map((name) -> ClassUtils.resolveClassName(String.valueOf(name), null));
		Map<String, Class<?>> types = new TreeMap<>();
		Stream.concat(own, Stream.of(DeadLetter.class, NoteEvent.class, ShutdownRequest.class))
			.forEach((type) -> types.put(type.getAnnotation(ClusterEventType.class).value(), type));
		return types;
	}

	/**
	 * Converts a request body to an event of the given type.
	 * @param type the event type name
	 * @param body the event payload
	 * @return the event object
	 * @throws BadRequestException if the type is not registered or the body does not
	 * match the type
	 */
	Object read(String type, RawJson body) {
		Map<String, Class<?>> known = this.types.obtain();
		Class<?> payload = known.get(type);
		if (payload == null) {
			throw new BadRequestException("The event type '%s' is not registered. The registered types are %s."
				.formatted(type, known.keySet()), null);
		}
		if (body.text().length() > MAX_LENGTH) {
			throw new TooLargeException("The event is %s characters long, which exceeds the limit of %s"
				.formatted(body.text().length(), MAX_LENGTH));
		}
		try {
			Function<RawJson, Object> demo = DemoEvents.BY_TYPE.get(type);
			@Nullable Object event = (demo != null) ? demo.apply(this.mapper.readValue(body.text(), RawJson.class))
					: this.mapper.readValue(body.text(), payload);
			if (event == null) {
				throw new BadRequestException(
						"The request body must be an event of type '%s', but was null".formatted(type), null);
			}
			return event;
		}
		catch (JacksonException ex) {
			throw new BadRequestException(
					"The request body is not a valid event of type '%s'. %s".formatted(type, JsonBody.describe(ex)),
					ex);
		}
	}

}

package io.submarine.cluster.internal.check;

import java.util.Map;
import java.util.TreeMap;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Warns an application that has replaced Spring Boot's default JSON library. The starter
 * adds Jackson 3 to its class path again, and Spring prefers Jackson 3 wherever it
 * detects a JSON library without the help of Spring Boot.
 */
final class JsonLibraryCheck {

	private static final Logger logger = Loggers.get(JsonLibraryCheck.class);

	private static final String SPRING_WEB = "org/springframework/web/client/RestClient.class";

	private static final String JACKSON_3 = "org/springframework/boot/jackson/autoconfigure/JacksonAutoConfiguration.class";

	private static final Map<String, String> OTHER_LIBRARIES = new TreeMap<>(
			Map.of("Jackson 2", "org/springframework/boot/jackson2/autoconfigure/Jackson2AutoConfiguration.class",
					"Gson", "org/springframework/boot/gson/autoconfigure/GsonAutoConfiguration.class", "JSON-B",
					"org/springframework/boot/jsonb/autoconfigure/JsonbAutoConfiguration.class"));

	private JsonLibraryCheck() {
	}

	static void check(ClassLoader loader) {
		if (loader.getResource(JACKSON_3) != null || loader.getResource(SPRING_WEB) == null) {
			return;
		}
		OTHER_LIBRARIES.forEach((name, autoConfiguration) -> {
			if (loader.getResource(autoConfiguration) != null) {
				logger.warn("The application uses {}, but Submarine Cluster adds Jackson 3 to the class path. An HTTP "
						+ "client that you create yourself, such as RestClient.create() or new RestTemplate(), now uses "
						+ "Jackson 3, which can change its JSON. Create your clients with the builders that Spring Boot "
						+ "provides, or set their message converters. To turn off this warning, set logging.level.{} "
						+ "to ERROR.", name, JsonLibraryCheck.class.getName());
			}
		});
	}

}

package io.submarine.examples.settings;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.metadata.ClusterMetadataTemplate;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Shows how instances can share settings through the key-value store. Each instance keeps
 * a copy of the settings in memory and updates that copy with a watch. Reading a setting
 * therefore sends no request to the cluster, and it works even if a majority of the
 * servers are unavailable.
 */
@SpringBootApplication
@RestController
public class SettingsApplication {

	private static final String PREFIX = "settings/";

	private final Map<String, String> settings = new ConcurrentHashMap<>();

	private final ClusterMetadataTemplate metadata;

	SettingsApplication(ClusterMetadataTemplate metadata) {
		this.metadata = metadata;
		// The watch delivers the existing entries first, and then every later change.
		metadata.watch(PREFIX, String.class, (change) -> {
			String name = change.key().substring(PREFIX.length());
			change.value().ifPresentOrElse((value) -> this.settings.put(name, value), () -> this.settings.remove(name));
		});
	}

	@GetMapping("/settings")
	Map<String, String> all() {
		return this.settings;
	}

	@PutMapping("/settings/{name}")
	void set(@PathVariable String name, @RequestParam String value) {
		this.metadata.put(PREFIX + name, value);
	}

	@DeleteMapping("/settings/{name}")
	void remove(@PathVariable String name) {
		this.metadata.delete(PREFIX + name);
	}

	public static void main(String[] args) {
		SpringApplication.run(SettingsApplication.class, args);
	}

}

package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.JdbcTemplate;

/** Keeps the rows of several tables in a JSON file, with binary columns in Base64. */
public final class RecordedTables {

	private RecordedTables() {
	}

	public static void write(Map<String, List<Map<String, Object>>> tables, Path file) throws IOException {
		Files.writeString(file, JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(tables) + "\n");
	}

	/** Inserts the rows in their recorded order into tables that already exist. */
	public static void insert(Path file, DataSource database) {
		Map<String, List<Map<String, Object>>> tables = JsonMapper.shared().readValue(file, new TypeReference<>() {
		});
		tables.forEach((table, rows) -> rows.forEach((row) -> {
			row.computeIfPresent("content", (_, text) -> Base64.getDecoder().decode((String) text));
			new JdbcTemplate(database).update("INSERT INTO %s (%s) VALUES (%s)".formatted(table,
					String.join(", ", row.keySet()), String.join(", ", Collections.nCopies(row.size(), "?"))),
					row.values().toArray());
		}));
	}

}

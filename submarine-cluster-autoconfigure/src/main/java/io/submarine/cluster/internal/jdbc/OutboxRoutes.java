package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;

/**
 * A table that the relay has found, and which of the application's connections lead to
 * it. A routing data source can also return connections to other databases, in which no
 * relay would look for rows. Thread-safe.
 * <p>
 * A <i>route</i> consists of what the driver knows about a connection without a round
 * trip. For each new route, the database confirms once that it has the relay's table, so
 * a new user or URL is accepted, but another tenant's database is not.
 */
final class OutboxRoutes {

	static final int MAX_ROUTES = 10_000;

	final OutboxLocation location;

	/** The statements, if the table is usable. */
	final @Nullable OutboxSql sql;

	private final String relayRoute;

	private final Set<String> accepted = ConcurrentHashMap.newKeySet();

	OutboxRoutes(OutboxLocation location, @Nullable OutboxSql sql, String relayRoute) {
		this.location = location;
		this.sql = sql;
		this.relayRoute = relayRoute;
	}

	/**
	 * Returns the route of a connection, which can contain a password. MySQL's driver
	 * would ask the server for the user, and a transaction there spans all catalogs.
	 */
	static String routeOf(Connection connection) throws SQLException {
		DatabaseMetaData database = connection.getMetaData();
		String product = database.getDatabaseProductName();
		return ("PostgreSQL".equals(product) || "H2".equals(product))
				? database.getURL() + " " + database.getUserName() + " " + connection.getCatalog()
				: String.valueOf(database.getURL());
	}

	boolean accepts(String route) {
		return this.accepted.contains(route);
	}

	/** Asks the database of a connection whether it has this table. */
	boolean confirms(String route, Connection connection) throws SQLException {
		if (this.sql == null) {
			return false;
		}
		OutboxLocation seen;
		try {
			seen = Schema.of(connection).file().equals(this.sql.schema.file())
					? OutboxLocation.find(connection, this.location.schema()) : OutboxLocation.UNSUPPORTED;
		}
		catch (ClusterStartException unsupported) {
			return false;
		}
		// One URL can lead to several writable nodes of the same database.
		if (!seen.equals(this.location) && !(seen.isUsable() && route.equals(this.relayRoute))) {
			return false;
		}
		if (this.accepted.size() >= MAX_ROUTES) {
			this.accepted.clear();
		}
		this.accepted.add(route);
		return true;
	}

}

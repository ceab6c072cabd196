package io.submarine.cluster.internal.setup;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.jdbc.RestoreSignal;
import io.submarine.cluster.internal.jdbc.StoredClusters;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.Deployed;
import io.submarine.cluster.internal.sqllog.CreationGuard;

import org.springframework.core.env.Environment;

/**
 * Refuses a new cluster during a restore, if the database contains a cluster that is
 * probably the intended one, and if this machine has data of the application.
 * <p>
 * The name in a cluster's rows records its environment. Only the creation is checked, so
 * that all clusters that already share a database still open.
 *
 * @param rowKey the name in the rows, which consists of the cluster, the name after
 * {@code database:} and an optional environment, separated by slashes
 */
record DatabaseCreationGuard(ClusterName name, String rowKey, Environment environment, RestoreSignal restore,
		StoredClusters stored, LocalData local) implements CreationGuard {

	@Override
	public void checkCreation() {
		this.restore.requireAbsent();
		List<String> names = this.stored
			.names((key) -> withoutEnvironment(key).equalsIgnoreCase(withoutEnvironment(this.rowKey)));
		// A cluster that is listed itself is being imported, or has just been created.
		if (!names.isEmpty() && !names.contains(this.rowKey)) {
			String other = names.getFirst();
			throw new ClusterStartException(
					("The database contains the cluster %s, but this instance is configured for %s. It would create "
							+ "a second cluster with its own locks, jobs and data.")
						.formatted(describe(other), describe(this.rowKey)),
					("Correct %s, %s or the URL of the database. For a separate cluster, use another name after "
							+ "'database:'. To give the existing cluster this instance's settings, wait until "
							+ "submarine_outbox is empty, stop all instances, and change the column 'name' from '%s' "
							+ "to '%s' in submarine_log and submarine_snapshot.")
						.formatted(this.name.property("environment"), this.name.addressProperty(), other, this.rowKey));
		}
	}

	private static String withoutEnvironment(String key) {
		return key.replaceFirst("(?s)^([^/]*/[^/]*)/.*", "$1");
	}

	private static String[] parts(String key) {
		return key.split("/", 3);
	}

	private static String describe(String key) {
		String[] parts = parts(key);
		return "'%s' %s".formatted(parts[1],
				(parts.length > 2) ? "in the environment '%s'".formatted(parts[2]) : "without an environment");
	}

	@Override
	public void checkEmptyCreation() {
		this.local.checkNewDatabaseCluster();
		if (DefaultAddress.databaseName(this.name, this.environment) != null) {
			requireNoOtherCluster();
		}
		if (Deployed.isMarked(this.environment)) {
			requireNoClusterOfThisApplication();
			this.stored.otherSchemaWith(this.rowKey).ifPresent(this::refuseSecondSchema);
		}
	}

	/** The default schema of the connections may have changed. */
	private void refuseSecondSchema(String schema) {
		throw new ClusterStartException(
				("The schema %s of this database contains the cluster %s, but this instance's connections use another "
						+ "schema. It would create a second cluster with its own locks, jobs and data.")
					.formatted(schema, describe(this.rowKey)),
				("To join that cluster, select its schema, for example with spring.datasource.hikari.schema or a "
						+ "@ClusterDataSource bean. To move the cluster, download a backup, stop all instances, and set "
						+ "%s to the file. To create a separate cluster, set %s to another name.")
					.formatted(this.name.property("restore-from"), this.name.property("environment")));
	}

	/** The address may be mistyped, or may have been copied from another application. */
	private void requireNoClusterOfThisApplication() {
		String[] parts = parts(this.rowKey);
		String configured = parts[1];
		parts[1] = DefaultAddress.clusterName(this.environment);
		String own = String.join("/", parts);
		if (!own.equals(this.rowKey) && this.stored.names(Set.of(own, this.rowKey)::contains).equals(List.of(own))) {
			throw new ClusterStartException(
					("%s is 'database:%s', so this instance would create an empty cluster. However, the database "
							+ "already contains the cluster %s, which has the name of this application.")
						.formatted(this.name.addressProperty(), configured, describe(own)),
					"To join that cluster, set %s to 'database:%s'. To create a separate cluster, set %s to another name."
						.formatted(this.name.addressProperty(), parts[1], this.name.property("environment")));
		}
	}

	/** The application may have been renamed, or its address may have been forgotten. */
	private void requireNoOtherCluster() {
		List<String> names = this.stored.names((key) -> key.startsWith(this.name.cluster() + "/"));
		if (!names.isEmpty() && !names.contains(this.rowKey)) {
			String other = names.getFirst();
			throw new ClusterStartException(
					("%s is not set, so this instance would create the empty cluster %s. However, the database "
							+ "already contains the cluster %s, which may hold the data of this application.")
						.formatted(this.name.addressProperty(), describe(this.rowKey), describe(other)),
					("If you have renamed the application, restore spring.application.name, because its tasks, jobs "
							+ "and sessions belong to the old name. To join that cluster under the new name, set %s to "
							+ "'database:%s'. To create a separate cluster, set it to 'database:%s'.")
						.formatted(this.name.addressProperty(), parts(other)[1], parts(this.rowKey)[1]));
		}
	}

	@Override
	public void signalMissingData() {
		this.restore.send();
	}

}

/**
 * Determines how this instance takes part in a cluster, based on the properties and the
 * machine. {@code ClusterFactory} in the {@code autoconfigure} package creates the
 * instance from the results.
 * <p>
 * Start reading at {@code ModeSetup}, which has one implementation for a server list and
 * one for database mode. {@code PropertyBinder} binds the properties of a cluster.
 * {@code ServerListRoleResolver} and {@code DatabaseRoleResolver} determine the role and
 * the address of this instance. {@code DataDirectoryChoice} selects the data directory,
 * {@code ClusterSecurity} selects the secret or the certificates, and {@code LocalMember}
 * describes the instance to the other members.
 * <p>
 * Three classes prevent a mistake from creating a second or an empty cluster.
 * {@code properties.DefaultAddress} handles a missing address, {@code LocalData} finds
 * data that would be left behind, and {@code DatabaseCreationGuard} checks the database.
 * <p>
 * The setup runs during startup, and can block on DNS, files or the database. An invalid
 * configuration causes a {@code ClusterStartException}, which explains how to fix the
 * problem.
 */
@NullMarked
package io.submarine.cluster.internal.setup;

import org.jspecify.annotations.NullMarked;

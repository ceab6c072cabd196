/**
 * Checks that detect mistakes at startup. {@code ModuleVersions}, {@code JRaftVersion}
 * and {@code SupportedLibraries} check the versions on the class path, and
 * {@code JsonLibraryCheck} reports a conflict with the application's JSON library.
 * {@code DeploymentCheck} reports mistakes in the deployment, which it inspects through
 * {@code Container}. {@code PropertyCheck} detects misspelled properties.
 * <p>
 * The checks run on the thread that starts the application context. A check either logs a
 * warning or fails startup with a message that explains how to fix the problem.
 */
@NullMarked
package io.submarine.cluster.internal.check;

import org.jspecify.annotations.NullMarked;

/**
 * Writes files that survive a crash:
 * {@link io.submarine.cluster.internal.file.DurableFile}. An interrupt does not stop a
 * write, which would damage a file that other threads use.
 * {@link io.submarine.cluster.internal.file.LockFile} keeps other users away from files.
 */
@NullMarked
package io.submarine.cluster.internal.file;

import org.jspecify.annotations.NullMarked;

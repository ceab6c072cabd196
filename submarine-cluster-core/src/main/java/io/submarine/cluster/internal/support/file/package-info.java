/**
 * File utilities. {@link io.submarine.cluster.internal.support.file.DurableFile} writes
 * files so that they survive a crash. Interrupting the calling thread does not abort a
 * write, because an aborted write could corrupt a file that other threads use.
 * {@link io.submarine.cluster.internal.support.file.FileSync} performs every fsync.
 * {@link io.submarine.cluster.internal.support.file.LockFile} provides exclusive access
 * to files, both across processes and within the JVM.
 * {@link io.submarine.cluster.internal.support.file.RetryingFiles} is the only class that
 * opens, renames and deletes files, and it waits while a virus scanner holds a file.
 */
@NullMarked
package io.submarine.cluster.internal.support.file;

import org.jspecify.annotations.NullMarked;

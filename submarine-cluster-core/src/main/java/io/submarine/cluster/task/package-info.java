/**
 * The API for durable tasks. {@link io.submarine.cluster.task.ClusterTasks} stores a
 * {@link io.submarine.cluster.task.Task}, and any instance with a matching
 * {@link io.submarine.cluster.task.TaskHandler} runs it.
 */
@NullMarked
package io.submarine.cluster.task;

import org.jspecify.annotations.NullMarked;

package io.submarine.cluster.internal.integration.localstate;

/**
 * One piece of state that is local to each instance.
 *
 * @param id the ID with which the finding can be ignored, which is the ID of its check,
 * optionally followed by a colon and a name
 * @param problem what is local, and the consequence
 * @param remedy how to share the state
 */
public record Finding(String id, String problem, String remedy) {

}

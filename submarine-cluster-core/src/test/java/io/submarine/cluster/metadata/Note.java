package io.submarine.cluster.metadata;

/** A sample value for tests to store. */
record Note(String name, int paragraphs) {

}

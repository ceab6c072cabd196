package io.submarine.sample.interpreter;

/**
 * The programming languages in which a paragraph can be written.
 */
enum Language {

	JAVA, PYTHON

}

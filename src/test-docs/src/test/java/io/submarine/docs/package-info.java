/**
 * Contains the complete examples of the guides, with one package for each guide. They are
 * kept outside {@code io.submarine.guide}, because the Getting Started application scans
 * that package for components.
 */
package io.submarine.docs;

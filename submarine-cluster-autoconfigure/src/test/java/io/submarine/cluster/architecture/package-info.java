/**
 * Tests the architecture rules, which restrict the dependencies between packages, the
 * libraries that the engine uses, and the types that the API exposes. The entry point is
 * {@code ArchitectureTests}. Each rule reports its reason when it is violated, and is
 * verified against an example violation in {@code wrong}.
 */
@NullMarked
package io.submarine.cluster.architecture;

import org.jspecify.annotations.NullMarked;

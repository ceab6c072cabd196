/** Example classes that deliberately violate the architecture rules. */
@NullMarked
package io.submarine.cluster.architecture.wrong.internal.server;

import org.jspecify.annotations.NullMarked;

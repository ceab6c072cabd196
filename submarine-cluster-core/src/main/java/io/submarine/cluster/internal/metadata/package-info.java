/**
 * Lets other packages of the library create the template of
 * {@link io.submarine.cluster.metadata}, whose constructor is not part of the public API.
 * The only class, {@link io.submarine.cluster.internal.metadata.MetadataTemplates}, is
 * stateless and thread-safe.
 */
@NullMarked
package io.submarine.cluster.internal.metadata;

import org.jspecify.annotations.NullMarked;

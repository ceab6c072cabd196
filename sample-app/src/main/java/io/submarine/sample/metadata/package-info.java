/**
 * REST API for the cluster's key-value store, including entries, watches, transactions
 * and leases. Start reading at {@code MetadataController}.
 */
@NullMarked
package io.submarine.sample.metadata;

import org.jspecify.annotations.NullMarked;

/**
 * What is known of the application's thread that calls the library: whether it may block,
 * whether it is in a transaction, and under which lock it runs. Reactor and Spring's
 * transactions are optional. Nothing here blocks or fails.
 */
@NullMarked
package io.submarine.cluster.internal.caller;

import org.jspecify.annotations.NullMarked;

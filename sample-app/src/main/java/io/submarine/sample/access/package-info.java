/**
 * Access control. By default, callers log in with a token, unless {@code sample.login} is
 * {@code none}. The Spring profile {@code secured} replaces the token with HTTP Basic
 * authentication for readers, writers and operators.
 */
@NullMarked
package io.submarine.sample.access;

import org.jspecify.annotations.NullMarked;

/** The code of the pages under {@code docs}, compiled and run. */
@NullMarked
package io.submarine.guide;

import org.jspecify.annotations.NullMarked;

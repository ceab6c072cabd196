/**
 * Tests the web pages of the sample application in Chromium, including their behavior
 * when servers crash.
 */
@NullMarked
package io.submarine.cluster.integration.browser;

import org.jspecify.annotations.NullMarked;

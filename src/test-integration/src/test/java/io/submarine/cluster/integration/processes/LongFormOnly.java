package io.submarine.cluster.integration.processes;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a test that runs only in the nightly build, because it takes too long or starts
 * too many processes for the full build.
 */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = "faults.long", matches = "true", disabledReason = "runs with -Pfull,long-faults")
public @interface LongFormOnly {

}

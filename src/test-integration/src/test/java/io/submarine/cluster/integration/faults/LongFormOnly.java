package io.submarine.cluster.integration.faults;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a test that starts too many processes for the full build. See {@link FaultForm}.
 */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = "faults.long", matches = "true", disabledReason = "runs with -Pfull,long-faults")
@interface LongFormOnly {

}

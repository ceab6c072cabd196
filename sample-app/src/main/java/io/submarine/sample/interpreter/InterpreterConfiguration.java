package io.submarine.sample.interpreter;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * Enables the {@code sample.interpreter} properties and Spring's support for scheduled
 * methods.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(InterpreterSettings.class)
@EnableScheduling
class InterpreterConfiguration {

}

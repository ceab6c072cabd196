package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.check.ModuleVersions;
import io.submarine.cluster.internal.check.SupportedLibraries;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.setup.PropertyBinder;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Evaluates {@link ConditionalOnCluster} against the configuration properties.
 */
class OnClusterCondition extends SpringBootCondition implements ConfigurationCondition {

	@Override
	public ConfigurationPhase getConfigurationPhase() {
		return ConfigurationPhase.REGISTER_BEAN;
	}

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		// Check here as well, because environment post-processors only run for contexts
		// that are created by SpringApplication.
		ModuleVersions.check();
		MergedAnnotation<ConditionalOnCluster> annotation = metadata.getAnnotations().get(ConditionalOnCluster.class);
		List<ConditionMessage> reasons = new ArrayList<>();
		for (ClusterName name : annotation.getEnumArray("value", ClusterName.class)) {
			ConditionMessage.Builder message = ConditionMessage.forCondition(ConditionalOnCluster.class,
					name.cluster());
			if (!name.isWanted(context.getEnvironment())) {
				reasons.add(message.because("no server addresses are configured for the cluster"));
				continue;
			}
			if (name.isEnabled(context.getEnvironment())) {
				// Check the libraries now, before creating a bean fails on a missing
				// class.
				SupportedLibraries.check();
				return annotation.getBoolean("server") ? server(name, context, message)
						: ConditionOutcome.match(message.because("this instance belongs to the cluster"));
			}
			reasons.add(message.because(name.property("enabled") + " is false"));
		}
		return ConditionOutcome.noMatch(ConditionMessage.of(reasons));
	}

	private static ConditionOutcome server(ClusterName name, ConditionContext context,
			ConditionMessage.Builder message) {
		if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
			// The role depends on the machine, which is not known at build time. Always
			// match, and let ClusterFactory determine the role at runtime.
			return ConditionOutcome.match(message.because("the role is not known during ahead-of-time processing"));
		}
		ModeSetup setup = ModeSetup.of(name, context.getEnvironment(),
				PropertyBinder.bind(name, context.getEnvironment()));
		ProcessRole role = setup.role();
		if (role.server()) {
			// Start preloading now, because this is the earliest point at which the
			// instance is known to be a server.
			setup.prepareServer(role);
		}
		return new ConditionOutcome(role.server(),
				message.because("%s: %s".formatted(role.server() ? "server" : "client", role.reason())));
	}

}

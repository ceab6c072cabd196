package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.server.Preloader;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides {@link ConditionalOnCluster} from the properties. */
class OnClusterCondition extends SpringBootCondition implements ConfigurationCondition {

	@Override
	public ConfigurationPhase getConfigurationPhase() {
		return ConfigurationPhase.REGISTER_BEAN;
	}

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		// A context that SpringApplication has not created runs no environment
		// post-processor.
		ModuleVersions.check();
		MergedAnnotation<ConditionalOnCluster> annotation = metadata.getAnnotations().get(ConditionalOnCluster.class);
		List<ConditionMessage> reasons = new ArrayList<>();
		for (ClusterName name : annotation.getEnumArray("value", ClusterName.class)) {
			ConditionMessage.Builder message = ConditionMessage.forCondition(ConditionalOnCluster.class,
					name.cluster());
			if (!name.isWanted(context.getEnvironment())) {
				reasons.add(message.because("no servers are listed for it"));
				continue;
			}
			if (name.isEnabled(context.getEnvironment())) {
				// Before any bean needs a class that may be missing.
				SupportedLibraries.check();
				return annotation.getBoolean("server") ? server(name, context, message)
						: ConditionOutcome.match(message.because("this process belongs to it"));
			}
			reasons.add(message.because(name.property("enabled") + " is false"));
		}
		return ConditionOutcome.noMatch(ConditionMessage.of(reasons));
	}

	private static ConditionOutcome server(ClusterName name, ConditionContext context,
			ConditionMessage.Builder message) {
		if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
			// Where the application will run is not known yet: ClusterFactory decides.
			return ConditionOutcome.match(message.because("it is processed ahead of time"));
		}
		ProcessRole role = ProcessRoleResolver.roleIn(name, context.getEnvironment(),
				name.bind(context.getEnvironment()));
		if (role.server()) {
			// This is the earliest moment at which a process knows that it is a server.
			Preloader.start();
		}
		return new ConditionOutcome(role.server(),
				message.because("%s: %s".formatted(role.server() ? "server" : "client", role.reason())));
	}

}

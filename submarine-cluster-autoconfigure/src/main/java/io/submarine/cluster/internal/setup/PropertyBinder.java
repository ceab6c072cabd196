package io.submarine.cluster.internal.setup;

import io.submarine.cluster.internal.check.PropertyCheck;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.properties.WorkbenchClusterProperties;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Checks and binds the properties of a cluster. The workbench cluster shares the values
 * of the submarine cluster, except for its {@link WorkbenchClusterProperties}.
 */
public final class PropertyBinder {

	private PropertyBinder() {
	}

	public static ClusterProperties bind(ClusterName name, Environment environment) {
		new PropertyCheck(environment).rejectMistakes(name);
		ClusterProperties shared = Binder.get(environment)
			.bindOrCreate(ClusterProperties.PREFIX, ClusterProperties.class);
		return (name == ClusterName.WORKBENCH) ? bindWorkbench(environment, shared) : shared;
	}

	private static ClusterProperties bindWorkbench(Environment environment, ClusterProperties shared) {
		String self = shared.self();
		String bind = shared.bindAddress();
		if (ClusterName.SUBMARINE.isWanted(environment)) {
			// The servers of the two clusters cannot use the same port.
			if (self != null && !ModeSetup.of(ClusterName.WORKBENCH, environment, shared).canInheritSelf(self)) {
				self = null;
			}
			if (bind != null && ServerAddresses.hasPort(bind)) {
				bind = bind.strip().replaceAll("^\\[|]?:\\d+$", "");
			}
		}
		return WorkbenchClusterProperties.of(environment).applyTo(shared, self, bind);
	}

}

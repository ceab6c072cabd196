package io.submarine.cluster.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The clusters that an instance can belong to, each with the names of its configuration
 * properties.
 */
enum ClusterName {

	SUBMARINE("submarine-server", "submarine.server.addr", ClusterProperties.PREFIX),

	WORKBENCH("workbench-server", "workbench.server.addr", "workbench.cluster");

	/**
	 * Name of an internal property that marks a cluster as configured.
	 * {@link IsolatedCluster} clears the address properties, so it sets this marker for
	 * each cluster that originally had addresses. Otherwise, those clusters would not be
	 * created.
	 */
	static final String ISOLATED = "isolated";

	private final String cluster;

	private final String addressProperty;

	private final String prefix;

	ClusterName(String cluster, String addressProperty, String prefix) {
		this.cluster = cluster;
		this.addressProperty = addressProperty;
		this.prefix = prefix;
	}

	String cluster() {
		return this.cluster;
	}

	String addressProperty() {
		return this.addressProperty;
	}

	String prefix() {
		return this.prefix;
	}

	String property(String name) {
		return this.prefix + "." + name;
	}

	/**
	 * Returns whether the configuration asks for this cluster, regardless of the
	 * {@code enabled} property. A cluster is wanted if its address property is set. The
	 * submarine cluster is also wanted if neither cluster has addresses.
	 */
	boolean isWanted(Environment environment) {
		return isListed(environment) || environment.containsProperty(property(ISOLATED))
				|| (this == SUBMARINE && !WORKBENCH.isWanted(environment));
	}

	boolean isListed(Environment environment) {
		return ServerAddresses.areIn(environment, this.addressProperty);
	}

	/**
	 * Returns the value of this cluster's {@code enabled} property. Conditions use this
	 * method because it is cheaper than binding all properties with {@link #bind}.
	 */
	boolean isEnabled(Environment environment) {
		return binder(environment).bind(property("enabled"), Boolean.class).orElse(true);
	}

	ClusterProperties bind(Environment environment) {
		new PropertyCheck(environment).rejectMistakes(this);
		return binder(environment).bindOrCreate(this.prefix, ClusterProperties.class);
	}

	/**
	 * Returns a binder for this cluster's properties. The workbench cluster inherits the
	 * properties that it does not set from the submarine cluster, with three exceptions.
	 * It never inherits {@code restore-from} or the port in {@code bind-address}, and it
	 * does not inherit {@code self} if that address is only valid in the submarine
	 * cluster.
	 */
	private Binder binder(Environment environment) {
		List<ConfigurationPropertySource> sources = new ArrayList<>();
		ConfigurationPropertySources.get(environment).forEach(sources::add);
		if (this == WORKBENCH) {
			String self = Binder.get(environment).bind(SUBMARINE.property("self"), String.class).orElse("");
			boolean foreign = SUBMARINE.isWanted(environment) && !isListed(environment, self);
			List<ConfigurationPropertySource> inherited = sources.stream()
				.map((source) -> inherited(source, foreign))
				.toList();
			sources.add(new MapConfigurationPropertySource(bindHostOfSubmarine(environment)));
			sources.addAll(inherited);
		}
		return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
	}

	/**
	 * Returns the bind address that the workbench cluster inherits if the submarine
	 * cluster's bind address has a port. Two servers cannot listen on the same port.
	 */
	private static Map<String, Object> bindHostOfSubmarine(Environment environment) {
		String bind = Binder.get(environment).bind(SUBMARINE.property("bind-address"), String.class).orElse("");
		return (ServerAddresses.hasPort(bind) && SUBMARINE.isWanted(environment))
				? Map.of(WORKBENCH.property("bind-address"), bind.strip().replaceAll("^\\[|]?:\\d+$", "")) : Map.of();
	}

	private static ConfigurationPropertySource inherited(ConfigurationPropertySource source, boolean withoutSelf) {
		ConfigurationPropertyName own = ConfigurationPropertyName.of(WORKBENCH.prefix);
		ConfigurationPropertyName other = ConfigurationPropertyName.of(SUBMARINE.prefix);
		return (name) -> (!own.isAncestorOf(name) || name.equals(own.append("restore-from"))
				|| (withoutSelf && name.equals(own.append("self")))) ? null
						: source.getConfigurationProperty(other.append(name.subName(own.getNumberOfElements())));
	}

	private boolean isListed(Environment environment, String self) {
		if (ServerAddresses.databaseName(environment, this.addressProperty) != null) {
			// In database mode, inherit 'self' only if it has no port. The instance
			// has the same host in both clusters, but a different port.
			return StringUtils.hasText(self) && !ServerAddresses.hasPort(self);
		}
		return StringUtils.hasText(self) && ServerAddresses.read(environment, this.addressProperty)
			.contains(ServerAddresses.parse(SUBMARINE.property("self"), self));
	}

}

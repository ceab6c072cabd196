package io.submarine.cluster.internal.setup;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

import io.submarine.cluster.internal.support.concurrent.LogQueue;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the cluster resources of this instance after all other beans have been
 * destroyed, because those beans may use a cluster during their destruction. This class
 * is a {@link BeanFactoryPostProcessor} because Spring creates such beans first and
 * destroys beans in reverse order of creation.
 */
public final class ClusterCloser implements BeanFactoryPostProcessor, DisposableBean {

	public static final String NAME = "submarine.clusterCloser";

	/**
	 * Name of the bean that exposes this instance's server in the primary cluster.
	 */
	public static final String SERVER = "submarine.clusterServer";

	private static final Duration LOG_FLUSH_TIMEOUT = Duration.ofSeconds(2);

	private static final Logger log = Loggers.get(ClusterCloser.class);

	/**
	 * Resources to close, most recently added first. The order matters because the
	 * cluster client needs the local server to close its session.
	 */
	private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();

	public <T extends AutoCloseable> T add(T resource) {
		this.open.push(resource);
		return resource;
	}

	/**
	 * Clears the destroy method of the server bean so that Spring does not close the
	 * server too early. We cannot use {@code @Bean(destroyMethod = "")} because that
	 * attribute is lost during ahead-of-time (AOT) processing.
	 */
	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
		if (beanFactory.containsBeanDefinition(SERVER)) {
			beanFactory.getBeanDefinition(SERVER).setDestroyMethodName("");
		}
	}

	@Override
	public void destroy() {
		for (AutoCloseable next = this.open.poll(); next != null; next = this.open.poll()) {
			try {
				next.close();
			}
			catch (Exception ex) {
				log.warn("Failed to close a cluster component during shutdown. The remaining components will "
						+ "still be closed.", ex);
			}
		}
		LogQueue.SHARED.flush(LOG_FLUSH_TIMEOUT);
	}

}

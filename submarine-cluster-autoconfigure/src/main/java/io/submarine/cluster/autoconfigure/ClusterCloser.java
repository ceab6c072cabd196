package io.submarine.cluster.autoconfigure;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the clusters of this process after all other beans, because those may use a
 * cluster until they are destroyed. Spring destroys beans in reverse order of creation,
 * and creates post-processors of the bean factory first.
 */
final class ClusterCloser implements BeanFactoryPostProcessor, DisposableBean {

	/** The bean of this process's server in its first cluster. */
	static final String SERVER = "submarine.clusterServer";

	private static final Logger log = LoggerFactory.getLogger(ClusterCloser.class);

	/** The newest first: a client closes its session through the server. */
	private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();

	<T extends AutoCloseable> T add(T resource) {
		this.open.push(resource);
		return resource;
	}

	/**
	 * Keeps Spring from closing the server itself. The attribute of {@code @Bean} for
	 * this is lost when the application is processed ahead of time.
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
				log.warn("A part of the cluster could not be closed. The other parts are closed", ex);
			}
		}
	}

}

package io.submarine.cluster.autoconfigure;

import java.lang.reflect.Method;
import java.util.stream.Stream;

import io.submarine.cluster.discovery.MemberEvent;
import io.submarine.cluster.lock.LeadershipEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Calls {@code @EventListener} methods for {@link MemberEvent}s and
 * {@link LeadershipEvent}s. If one throws, Spring would not call the others: here, the
 * exception is logged instead. Only the beginning of a leadership fails, so that the
 * process resigns.
 */
final class IsolatingListenerFactory implements EventListenerFactory, Ordered {

	private static final Logger log = LoggerFactory.getLogger(IsolatingListenerFactory.class);

	@Override
	public boolean supportsMethod(Method method) {
		EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
		return listener != null && Stream.concat(Stream.of(method.getParameterTypes()), Stream.of(listener.classes()))
			.anyMatch((type) -> type == MemberEvent.class || type == LeadershipEvent.class);
	}

	@Override
	public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
		return new ApplicationListenerMethodAdapter(beanName, type, method) {

			@Override
			public void onApplicationEvent(ApplicationEvent event) {
				try {
					super.onApplicationEvent(event);
				}
				catch (RuntimeException ex) {
					Object payload = (event instanceof PayloadApplicationEvent<?> wrapped) ? wrapped.getPayload()
							: event;
					if (payload instanceof LeadershipEvent leadership && leadership.leader()) {
						throw ex;
					}
					log.error("{} failed to handle the event {}. It still receives later events", this, payload, ex);
				}
			}

		};
	}

	/** After the factory for {@code @TransactionalEventListener}, before the default. */
	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE - 1;
	}

}

package io.submarine.cluster.autoconfigure;

import java.lang.reflect.Method;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.member.MemberEvent;
import org.slf4j.Logger;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Creates the listeners for {@code @EventListener} methods that handle a
 * {@link MemberEvent} or {@link LeadershipEvent}. Spring normally skips the remaining
 * listeners when one listener throws an exception. These listeners log the exception
 * instead, so that the other listeners still receive the event.
 * <p>
 * An exception is only propagated if the event reports that this instance has become the
 * election leader. The failure then causes the instance to resign.
 */
final class IsolatingListenerFactory implements EventListenerFactory, Ordered {

	private static final Logger log = Loggers.get(IsolatingListenerFactory.class);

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
					log.error(
							"Event listener {} failed to handle the event {}. The listener will still receive later events.",
							this, payload, ex);
				}
			}

		};
	}

	/**
	 * Orders this factory after the factory for {@code @TransactionalEventListener}
	 * methods and before Spring's default factory.
	 */
	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE - 1;
	}

}

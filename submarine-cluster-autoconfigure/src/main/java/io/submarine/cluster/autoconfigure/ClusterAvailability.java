package io.submarine.cluster.autoconfigure;

import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the readiness state {@code REFUSING_TRAFFIC} until this instance has joined its
 * clusters, and the application's own state from then on. Spring Boot's default readiness
 * probe reads this bean.
 * <p>
 * Publishing a {@code REFUSING_TRAFFIC} event instead would leave a moment in which a
 * probe succeeds, and a later {@code ACCEPTING_TRAFFIC} event could override a state that
 * the application itself has published.
 */
final class ClusterAvailability extends ApplicationAvailabilityBean {

	private final AvailabilityChangeEvent<ReadinessState> joining = new AvailabilityChangeEvent<>(this,
			ReadinessState.REFUSING_TRAFFIC);

	private final BooleanSupplier joined;

	/**
	 * Creates the bean.
	 * @param joined returns whether this instance has joined all of its clusters
	 */
	ClusterAvailability(BooleanSupplier joined) {
		this.joined = joined;
	}

	@Override
	@SuppressWarnings("unchecked") // The state of the event proves that S is
									// ReadinessState.
	public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> stateType) {
		AvailabilityChangeEvent<S> last = super.getLastChangeEvent(stateType);
		boolean accepting = last != null && ReadinessState.ACCEPTING_TRAFFIC.equals(last.getState());
		return (accepting && !this.joined.getAsBoolean()) ? (AvailabilityChangeEvent<S>) this.joining : last;
	}

}

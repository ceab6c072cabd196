package io.submarine.cluster.internal.test;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import org.jspecify.annotations.Nullable;
import org.mockito.Answers;
import org.mockito.ArgumentMatchers;
import org.mockito.MockingDetails;
import org.mockito.Mockito;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.test.context.bean.override.mockito.MockReset;

/**
 * Makes a Mockito mock of {@link ClusterLocks} return mock elections. A
 * {@link LeaderElection} bean is created before the test can stub the mock, so the bean
 * would otherwise be null and the context would fail to start. Registered only in test
 * contexts, and requires Mockito on the classpath.
 */
final class MockElections implements InstantiationAwareBeanPostProcessor {

	private final Map<String, LeaderElection> elections = new ConcurrentHashMap<>();

	private final BeanFactory beans;

	MockElections(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
		if (type == LeaderElection.class) {
			this.beans.getBeanProvider(ClusterLocks.class)
				.stream()
				.filter(MockElections::needsStub)
				.forEach(this::stub);
		}
		return null;
	}

	private static boolean needsStub(ClusterLocks locks) {
		MockingDetails details = Mockito.mockingDetails(locks);
		return details.isMock() && details.getMockCreationSettings().getDefaultAnswer() == Answers.RETURNS_DEFAULTS
				&& details.getStubbings()
					.stream()
					.noneMatch((stubbing) -> stubbing.getInvocation().getMethod().getName().equals("election"));
	}

	private void stub(ClusterLocks locks) {
		Mockito.lenient()
			.doAnswer((call) -> this.elections.computeIfAbsent(call.getArgument(0),
					(name) -> Mockito.mock(LeaderElection.class, MockReset.after().name(name))))
			.when(locks)
			.election(ArgumentMatchers.anyString());
	}

}

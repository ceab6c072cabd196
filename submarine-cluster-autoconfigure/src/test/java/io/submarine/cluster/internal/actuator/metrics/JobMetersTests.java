package io.submarine.cluster.internal.actuator.metrics;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.job.ClusterScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JobMetersTests {

	private long searched;

	private final MeterRegistry registry = new SimpleMeterRegistry() {

		@Override
		public List<Meter> getMeters() {
			List<Meter> all = super.getMeters();
			JobMetersTests.this.searched += all.size();
			return all;
		}

		@Override
		public void forEachMeter(Consumer<? super Meter> consumer) {
			getMeters().forEach(consumer);
		}

	};

	// The test reads no gauge, so it needs no jobs.
	private final JobMeters meters = new JobMeters(null, new Meters(this.registry, Tags.of("cluster", "main")));

	@Test
	void removalOfAJobRemovesAllOfItsMetersAndNoOthers() {
		add("shop/kept");
		List<Meter> before = this.registry.getMeters();
		add("shop/removed");
		assertThat(this.registry.getMeters()).hasSize(2 * before.size());
		this.meters.jobRemoved("shop/removed");
		assertThat(this.registry.getMeters()).isNotEmpty().containsExactlyInAnyOrderElementsOf(before);
	}

	@Test
	void removalOfAllJobsExaminesEachMeterAtMostOnce() {
		List<String> jobs = IntStream.range(0, 200).mapToObj((i) -> "shop/" + i).toList();
		jobs.forEach(this::add);
		int count = this.registry.getMeters().size();
		this.searched = 0;
		jobs.forEach(this.meters::jobRemoved);
		assertThat(this.searched).isLessThanOrEqualTo(count);
		assertThat(this.registry.getMeters()).isEmpty();
	}

	private void add(String job) {
		this.meters.jobAdded(job);
		this.registry.timer("tasks.scheduled.execution", "code.namespace", ClusterScheduler.class.getName(),
				"code.function", job);
	}

}

package io.submarine.cluster.internal.server;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerObserver.ChangeOutcome;
import io.submarine.cluster.internal.stats.ServerObserver.Consistency;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class InstrumentationTests {

	private final List<String> reported = new ArrayList<>();

	private final Instrumentation instrumentation = new Instrumentation();

	private final ServerObserver observer = new ServerObserver() {

		@Override
		public void changed(ChangeOutcome outcome, long nanos) {
			assertThat(nanos).isNotNegative();
			InstrumentationTests.this.reported.add(outcome.name());
		}

		@Override
		public void read(Consistency consistency, boolean answered, long nanos) {
			InstrumentationTests.this.reported.add(consistency + (answered ? " answered" : " refused"));
		}

	};

	@Test
	void noClockIsReadWithoutAnObserver() {
		assertThat(this.instrumentation.begin()).isZero();
	}

	@Test
	void eventsThatBeganBeforeTheObserverWasSetAreNotReported() {
		long begin = this.instrumentation.begin();
		this.instrumentation.setObserver(this.observer);
		this.instrumentation.applied(begin, Reply.getDefaultInstance());
		assertThat(this.reported).isEmpty();
	}

	@Test
	void outcomeOfEachWriteIsReportedToTheObserver() {
		this.instrumentation.setObserver(this.observer);
		long begin = this.instrumentation.begin();
		this.instrumentation.applied(begin, Reply.getDefaultInstance());
		this.instrumentation.applied(begin, Reply.newBuilder().setFailure(Failure.getDefaultInstance()).build());
		this.instrumentation.refused(begin, RequestRefusals.notLeader(null));
		this.instrumentation.refused(begin, RequestRefusals.outcomeUnknown("lost"));
		assertThat(this.reported).containsExactly("APPLIED", "REJECTED", "REFUSED", "UNKNOWN");
	}

	@Test
	void readsAreReportedWithTheirConsistency() {
		this.instrumentation.setObserver(this.observer);
		long begin = this.instrumentation.begin();
		this.instrumentation.read(begin, Query.newBuilder().setConsistency(Query.Consistency.LOCAL).build(), true);
		this.instrumentation.read(begin, Query.getDefaultInstance(), false);
		assertThat(this.reported).containsExactly("LOCAL answered", "LINEARIZABLE refused");
	}

	@Test
	void exceptionsOfTheObserverAreCaught() {
		this.instrumentation.setObserver(new ServerObserver() {

			@Override
			public void logFsynced(long nanos) {
				InstrumentationTests.this.reported.add("fsynced");
				throw new IllegalStateException("no more counters");
			}

		});
		long begin = this.instrumentation.begin();
		this.instrumentation.logFsynced(begin);
		this.instrumentation.logFsynced(begin);
		assertThat(this.reported).containsExactly("fsynced", "fsynced");
	}

}

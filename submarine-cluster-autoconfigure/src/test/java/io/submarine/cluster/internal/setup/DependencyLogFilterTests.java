package io.submarine.cluster.internal.setup;

import java.util.function.Predicate;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.FilterReply;
import com.alipay.sofa.jraft.core.NodeImpl;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DependencyLogFilterTests {

	@Test
	void errorsAboutAnInterruptedElectionAreDroppedUnlessDetailsAreEnabled() {
		LoggerContext logback = new LoggerContext();
		Logger node = logback.getLogger(NodeImpl.class);
		node.setLevel(Level.ERROR);
		try (DependencyLogFilter filter = new DependencyLogFilter(logback)) {
			Predicate<String> dropped = (
					pattern) -> filter.decide(null, node, Level.ERROR, pattern, null, null) == FilterReply.DENY;
			String vote = "Node {} failed to persist term={} and votedFor={}, stepping down.";
			assertThat(dropped).accepts(vote, "Fail to run ConfigurationChangeDone, status: {}.")
				.rejects("Fail to init log storage.");
			node.setLevel(Level.INFO);
			assertThat(dropped).rejects(vote);
		}
	}

}

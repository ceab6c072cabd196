package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import org.junit.jupiter.api.Test;

import org.springframework.core.OverridingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;

class RaftEnvironmentTests {

	@Test
	void jraftDoesNotRetainRequestBuffers() throws Exception {
		RaftEnvironment.prepare();
		// JRaft reads the setting once, and another test may already have caused that.
		ClassLoader fresh = new OverridingClassLoader(getClass().getClassLoader()) {

			@Override
			protected boolean isEligibleForOverriding(String name) {
				return name.startsWith("com.alipay.sofa.jraft.");
			}

		};
		Class<?> buffers = fresh.loadClass(ByteBufferCollector.class.getName());
		Object first = buffers.getMethod("allocateByRecyclers").invoke(null);
		buffers.getMethod("recycle").invoke(first);
		assertThat(buffers.getMethod("allocateByRecyclers").invoke(null)).isNotSameAs(first);
	}

}

package io.submarine.cluster.internal.member;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Entry;
import org.junit.jupiter.api.AfterEach;

/**
 * Creates member registrations against a fake cluster that consists only of the state
 * machine.
 */
abstract class RegistrationFixture {

	static final String KEY = "_cluster/interpreters/python-1";

	static final HeartbeatSettings SETTINGS = new HeartbeatSettings(Duration.ofMillis(20), Duration.ofMinutes(1),
			Duration.ofSeconds(5));

	static final Supplier<byte[]> NO_USAGE = () -> new byte[0];

	static final Duration LIMIT = Duration.ofSeconds(5);

	final StateMachineClient client = new StateMachineClient();

	final List<MemberRegistration> all = new ArrayList<>();

	final List<String> notifications = new CopyOnWriteArrayList<>();

	volatile String fields = "{\"INTP_TSERVER_HOST\":\"a\",\"INTP_TSERVER_PORT\":1}";

	@AfterEach
	void stop() {
		this.all.forEach((registration) -> registration.close(Duration.ofMillis(500)));
		this.client.stop();
	}

	MemberRegistration registration(Supplier<MemberRecord> record, Supplier<byte[]> usage) {
		MemberRegistration registration = new MemberRegistration(this.client, record, SETTINGS, usage,
				new MemberRegistration.Listener() {

					@Override
					public void registered(long leaseId) {
						RegistrationFixture.this.notifications.add("registered " + leaseId);
					}

					@Override
					public void lost(long leaseId, boolean replaced) {
						RegistrationFixture.this.notifications.add((replaced ? "replaced " : "lost ") + leaseId);
					}

				});
		this.all.add(registration);
		return registration;
	}

	MemberRegistration registration() {
		return registration(this::fields, NO_USAGE);
	}

	MemberRecord fields() {
		return new MemberRecord(KEY, ByteString.copyFromUtf8(this.fields), null);
	}

	static MemberRegistration started(MemberRegistration registration) {
		registration.start().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
		return registration;
	}

	String stored() {
		Entry entry = this.client.state().get(KEY);
		return (entry != null) ? entry.getValue().toString(StandardCharsets.UTF_8) : null;
	}

	long holder() {
		Entry entry = this.client.state().get(KEY);
		return (entry != null) ? entry.getLeaseId() : 0;
	}

}

package io.submarine.cluster.internal.state;

import java.util.List;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Limits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

class ConfigureOperationTests {

	@ParameterizedTest
	@MethodSource
	void eachNegativeLimitIsRejected(FieldDescriptor field) throws TextFormat.ParseException {
		Limits limits = TextFormat.parse(field.getName() + ": -1", Limits.class);
		Command command = Command.newBuilder().setConfigure(Configure.newBuilder().setLimits(limits)).build();
		Failure failure = ClusterStateMachine.apply(Commands.applied(), Commands.batch(command))
			.replies()
			.get(0)
			.getFailure();
		assertThat(failure.getCode()).isEqualTo(Failure.Code.INVALID);
		assertThat(failure.getSubject()).isEqualTo(field.getName());
	}

	static List<FieldDescriptor> eachNegativeLimitIsRejected() {
		return Limits.getDescriptor().getFields();
	}

}

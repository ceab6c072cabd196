package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Describer.Printer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

class NodeHandleTests {

	private final Node node = mock(Node.class);

	private final Node handle = NodeHandle.to(() -> this.node);

	private static boolean isQuery(Method method) {
		return method.getName().matches("(get|is|list).*|describe") && !method.getName().endsWith("Listeners");
	}

	static Stream<Method> queries() {
		return Stream.of(Node.class.getMethods()).filter(NodeHandleTests::isQuery);
	}

	static Stream<Method> otherMethods() {
		return Stream.of(Node.class.getMethods()).filter((method) -> !isQuery(method));
	}

	@ParameterizedTest
	@MethodSource("queries")
	void queryReachesTheNode(Method method) throws Exception {
		call(method);
		assertThat(mockingDetails(this.node).getInvocations()).hasSize(1);
	}

	@ParameterizedTest
	@MethodSource("otherMethods")
	void everyOtherMethodIsRejected(Method method) {
		assertThatExceptionOfType(InvocationTargetException.class).isThrownBy(() -> call(method))
			.havingCause()
			.isInstanceOf(UnsupportedOperationException.class)
			.withMessageStartingWith("Node." + method.getName() + " is not supported");
		verifyNoInteractions(this.node);
	}

	@Test
	void changingAReturnedPeerIdDoesNotAffectTheNode() {
		PeerId peer = new PeerId("127.0.0.1", 7000, 1);
		given(this.node.getLeaderId()).willReturn(peer);
		given(this.node.getNodeId()).willReturn(new NodeId("group", peer));
		given(this.node.listPeers()).willReturn(List.of(peer));
		for (PeerId returned : List.of(this.handle.getLeaderId(), this.handle.getNodeId().getPeerId(),
				this.handle.listPeers().get(0))) {
			assertThat(returned).isEqualTo(peer);
			returned.parse("127.0.0.1:7001:2");
		}
		assertThat(peer).isEqualTo(new PeerId("127.0.0.1", 7000, 1));
	}

	@Test
	void changingTheReturnedOptionsDoesNotAffectTheNode() {
		NodeOptions options = new NodeOptions();
		options.setElectionTimeoutMs(700);
		given(this.node.getOptions()).willReturn(options);
		given(this.node.getRaftOptions()).willReturn(options.getRaftOptions());
		this.handle.getOptions().setElectionTimeoutMs(1);
		this.handle.getOptions().getRaftOptions().setSync(false);
		this.handle.getRaftOptions().setSync(false);
		assertThat(this.handle.getOptions().getElectionTimeoutMs()).isEqualTo(700);
		assertThat(options.getRaftOptions().isSync()).isTrue();
	}

	@Test
	void descriptionContainsOnlyText() {
		willAnswer((call) -> call.<Printer>getArgument(0).print(List.of(1)).println(List.of(2))).given(this.node)
			.describe(any());
		Printer printer = mock(Printer.class);
		this.handle.describe(printer);
		verify(printer).print("[1]");
		verify(printer).println("[2]");
	}

	private void call(Method method) throws Exception {
		method.invoke(this.handle, Stream.of(method.getParameterTypes()).map(NodeHandleTests::defaultOf).toArray());
	}

	private static Object defaultOf(Class<?> type) {
		if (type == boolean.class) {
			return false;
		}
		return type.isPrimitive() ? 0 : null;
	}

}

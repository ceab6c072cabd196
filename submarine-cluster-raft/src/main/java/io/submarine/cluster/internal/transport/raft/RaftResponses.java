package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ServerReport;
import org.jspecify.annotations.Nullable;

/**
 * Creates error responses for JRaft. A request has a single response type, so the error
 * cannot be sent as a separate message type. It is stored in the error field of the
 * regular response instead, and the fields that proto2 requires are set to their default
 * values.
 */
final class RaftResponses implements RpcResponseFactory {

	@Override
	@SuppressWarnings("AnnotateFormatMethod")
	public Message newResponse(@Nullable Message parent, int code, @Nullable String format, Object... arguments) {
		ErrorResponse.Builder error = ErrorResponse.newBuilder().setErrorCode(code);
		if (format != null) {
			error.setErrorMsg((arguments.length > 0) ? String.format(format, arguments) : format);
		}
		if (parent == null || parent instanceof ErrorResponse) {
			return error.build();
		}
		if (parent instanceof ServerReport) {
			// A report has no error field. An empty report identifies no server, so the
			// caller treats it as missing.
			return ServerReport.getDefaultInstance();
		}
		if (parent instanceof CallReply) {
			return CallReply.newBuilder()
				.setRefusal(RequestRefusals.outcomeUnknown("%s (error code %s)".formatted(error.getErrorMsg(), code)))
				.build();
		}
		FieldDescriptor field = parent.getDescriptorForType().findFieldByNumber(ERROR_RESPONSE_NUM);
		if (field == null) {
			throw new IllegalArgumentException(
					"Cannot create an error response because " + parent.getClass().getName() + " has no error field");
		}
		Message.Builder response = parent.newBuilderForType();
		for (FieldDescriptor required : parent.getDescriptorForType().getFields()) {
			if (required.isRequired()) {
				response.setField(required, parent.getField(required));
			}
		}
		return response.setField(field, error.build()).build();
	}

}

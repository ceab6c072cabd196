package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.submarine.cluster.internal.protocol.ServerReport;
import org.jspecify.annotations.Nullable;

/**
 * Creates error responses. A gRPC method has one response type, so the error is set in a
 * field of that type, and the fields that proto2 requires get default values.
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
			// It names no server, so it counts as no report.
			return ServerReport.getDefaultInstance();
		}
		FieldDescriptor field = parent.getDescriptorForType().findFieldByNumber(ERROR_RESPONSE_NUM);
		if (field == null) {
			throw new IllegalArgumentException(parent.getClass().getName() + " has no field for an error");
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

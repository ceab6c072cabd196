package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.PublishResult;

/**
 * Validates a published event and adds it to the change feed.
 */
final class PublishOperation {

	/**
	 * The maximum size of an event without its payload, that is, of its names, IDs and
	 * headers combined.
	 */
	static final int MAX_ENVELOPE_BYTES = 16 << 10;

	private PublishOperation() {
	}

	static PublishResult apply(Draft draft, Publish publish) {
		check(draft, publish);
		return send(draft, publish.getEvent());
	}

	static void check(Draft draft, Publish publish) {
		Event event = publish.getEvent();
		if (event.getId().isEmpty() || event.getType().isEmpty()) {
			throw RejectedException.invalid(Rule.EVENT_ID_AND_TYPE, event.getType());
		}
		String kind = event.getTargetKind();
		if (!kind.isEmpty() && !kind.equals(MemberKeys.SERVER_KIND) && !kind.equals(MemberKeys.CLIENT_KIND)) {
			throw RejectedException.invalid(Rule.MEMBER_KIND, kind);
		}
		int payload = event.getPayload().size();
		if (payload > draft.limits.getMaxValueBytes()) {
			throw RejectedException.tooLarge(Rule.PAYLOAD_SIZE, event.getType(), payload,
					draft.limits.getMaxValueBytes());
		}
		int envelope = event.getSerializedSize() - payload;
		if (envelope > MAX_ENVELOPE_BYTES) {
			throw RejectedException.tooLarge(Rule.ENVELOPE_SIZE, event.getType(), envelope, MAX_ENVELOPE_BYTES);
		}
	}

	static PublishResult send(Draft draft, Event event) {
		if (!event.getTarget().isEmpty() && !isMember(draft, event)) {
			throw RejectedException.of(Failure.Code.TARGET_NOT_FOUND, event.getTarget());
		}
		draft.change().setEvent(event);
		return PublishResult.newBuilder().setRevision(draft.revision).build();
	}

	private static boolean isMember(Draft draft, Event event) {
		boolean server = !event.getTargetKind().equals(MemberKeys.CLIENT_KIND);
		boolean interpreter = !event.getTargetKind().equals(MemberKeys.SERVER_KIND);
		return (server && draft.entries.containsKey(MemberKeys.SERVERS + event.getTarget()))
				|| (interpreter && draft.entries.containsKey(MemberKeys.CLIENTS + event.getTarget()));
	}

}

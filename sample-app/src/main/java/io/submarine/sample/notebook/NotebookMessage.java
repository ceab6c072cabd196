package io.submarine.sample.notebook;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A WebSocket message from the server to a browser.
 *
 * @param op the {@link io.submarine.cluster.workbench.NoteEventType} for a change
 * notification, the requested operation for a response, or {@code ERROR} for a failed
 * request
 * @param data the payload of the message
 * @param msgId the ID that the browser sent with the request, or {@code null} if this
 * message is not a response to a request with an ID
 */
record NotebookMessage(String op, Object data, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JsonNode msgId) {

}

/**
 * The WebSocket protocol between browsers and servers, served at {@code /ws}. Start
 * reading at {@link io.submarine.sample.notebook.NotebookServer}, which handles requests,
 * and {@link io.submarine.sample.notebook.NoteListener}, which notifies browsers of
 * changes that were made on any server.
 */
@NullMarked
package io.submarine.sample.notebook;

import org.jspecify.annotations.NullMarked;

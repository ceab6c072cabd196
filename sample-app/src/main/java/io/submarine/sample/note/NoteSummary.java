package io.submarine.sample.note;

/**
 * An item in the list of notes. It does not include any paragraphs.
 *
 * @param id the note ID
 * @param name the full name of the note, including its folders
 * @param trashed whether the note is in the trash
 * @param revision the revision of the most recent change to the note's name, trash status
 * or paragraph order
 */
public record NoteSummary(String id, String name, boolean trashed, long revision) {

}

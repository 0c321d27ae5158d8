package heartwood.storage.journal;

/**
 * The location of a byte range in a journal.
 *
 * @param file the number of the file
 * @param position of the first byte
 */
public record JournalPlace(int file, int position, int length) {}

/**
 * Who wrote a revision. The store's list of changes has a small number for each revision, and
 * {@link heartwood.engine.keyspace.author.AuthorTable} maps the numbers to authors. Commands ask
 * {@code history.RevisionAuthors}. The list itself has a revision's connection and address, whose
 * text {@link heartwood.engine.keyspace.author.SenderText} defines. This package knows no keys,
 * values or commands.
 */
@NullMarked
package heartwood.engine.keyspace.author;

import org.jspecify.annotations.NullMarked;

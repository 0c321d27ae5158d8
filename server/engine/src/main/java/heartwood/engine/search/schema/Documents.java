package heartwood.engine.search.schema;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.DocumentType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/** Reads keys as an index's definition sees them. Checks no rights. Stateless. */
public final class Documents {
  private static final int STEPS_A_FIELD = 100;

  /** A document's row holds its key, so each change of a value writes the key to every index. */
  private static final int MAX_KEY_BYTES = 64 << 10;

  private Documents() {}

  /**
   * @throws CommandException if a path of the definition is malformed
   */
  public static void requireIdentifiers(IndexDefinition definition, Keyspace keyspace) {
    for (KeyType type : keyspace.types().all()) {
      if (definition.keyType().is(type)) {
        definition
            .fields()
            .forEach(field -> requireIdentifier((DocumentType) type, field, keyspace));
      }
    }
  }

  private static void requireIdentifier(DocumentType type, Field field, Keyspace keyspace) {
    try {
      type.requireIdentifier(keyspace, ByteStrings.bytes(field.identifier()));
    } catch (CommandException malformed) {
      String path = ByteStrings.shown(field.identifier());
      throw new CommandException("Invalid JSONPath '" + path + "': " + malformed.reply());
    }
  }

  /**
   * The document of a key, whatever its prefix. Null if the key is absent or has another type. No
   * content makes this throw: it gives a failed document. The work is bounded, and counted as
   * steps.
   */
  public static @Nullable Document extract(
      IndexDefinition definition, Keyspace keyspace, KeyEntry entry) {
    if (!entry.exists() || !definition.keyType().is(requireNonNull(entry.type()))) {
      return null;
    }
    if (entry.key.length > MAX_KEY_BYTES) {
      return Document.failed("the key is longer than 64 KiB");
    }
    DocumentLimits limits = new DocumentLimits();
    Document document = read(definition, content(keyspace, entry), limits);
    keyspace.budget().onSteps(limits.steps());
    return document;
  }

  private static Document read(
      IndexDefinition definition, DocumentType.Content content, DocumentLimits limits) {
    @Nullable FieldValues[] values = new FieldValues[definition.fields().size()];
    for (Field field : definition.fields()) {
      try {
        limits.onSteps(STEPS_A_FIELD);
        values[field.position()] = new FieldReader(definition, field, limits).read(content);
      } catch (NotIndexableException e) {
        return failed(field, String.valueOf(e.getMessage()));
      } catch (CommandException e) { // A filter can take its regular expression from the document.
        return failed(field, "the path's filter cannot be evaluated");
      }
    }
    return Document.of(values);
  }

  private static Document failed(Field field, String reason) {
    return Document.failed("field `" + ByteStrings.shown(field.attribute()) + "`: " + reason);
  }

  /** Opens an existing hash or JSON document, for RETURN and LOAD. */
  public static DocumentType.Content content(Keyspace keyspace, KeyEntry entry) {
    return ((DocumentType) requireNonNull(entry.type())).content(keyspace, entry);
  }
}

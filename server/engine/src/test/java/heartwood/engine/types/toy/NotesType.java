package heartwood.engine.types.toy;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.command.spec.CommandFile;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.RowPairs;
import heartwood.engine.history.diff.RowRange;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.ReplySink;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A toy type, with a row for each note. RDB has no code for it, so it borrows that of lists. */
enum NotesType implements DataType, UnitType {
  NOTES;

  private static final byte NOTE_KIND = 1;

  private record Notes(Keyspace keyspace, KeyEntry entry) implements Value {
    Notes {
      entry.requireTypeOrAbsent(NOTES);
    }

    void add(byte[] note) {
      add(entry.size(), note);
    }

    void add(long number, byte[] note) {
      if (!entry.exists()) {
        entry.setObject(NOTES, keyspace.writer().rows().newObjectId());
      }
      keyspace.writer().touch(entry);
      keyspace
          .writer()
          .putElement(entry, KeyLayout.numberedKey(entry.objectId(), NOTE_KIND, number), note);
      entry.setSize(entry.size() + 1);
    }

    List<byte[]> all() {
      List<byte[]> notes = new ArrayList<>();
      byte[] begin = KeyLayout.elementPosition(entry.objectId(), NOTE_KIND);
      try (Cursor rows = keyspace.reads().scan(begin, KeyLayout.after(begin))) {
        while (rows.next()) {
          notes.add(KeyLayout.bytes(rows.value()));
        }
      }
      return notes;
    }

    @Override
    public String encoding() {
      return "rows";
    }

    @Override
    public long estimatedBytes(long samples) {
      return entry.size();
    }
  }

  @Override
  public int code() {
    return 15;
  }

  @Override
  public String redisName() {
    return "notes";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return new Notes(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    table.describe(CommandFile.read(NotesType.class, "notes"));
    table.write("note", NotesType::note);
    table.read("notes", NotesType::notes);
  }

  private static void note(Arguments args, Keyspace keyspace, ReplySink reply) {
    new Notes(keyspace, keyspace.find(args.bytes(1))).add(args.bytes(2));
    reply.ok();
  }

  private static void notes(Arguments args, Keyspace keyspace, ReplySink reply) {
    List<byte[]> notes = new Notes(keyspace, keyspace.find(args.bytes(1))).all();
    reply.bulk(String.join(" ", notes.stream().map(note -> new String(note, UTF_8)).toList()));
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    RowRange older = RowRange.of(values.before(), values.was(), NOTE_KIND);
    RowRange newer = RowRange.of(values.after(), values.is(), NOTE_KIND);
    return new RowPairs(older, newer, null)
        .forEach(
            page,
            id ->
                page.add(
                    "note",
                    null,
                    older.get(id, (key, row) -> row),
                    newer.get(id, (key, row) -> row)));
  }

  @Override
  public byte firstUnitKind() {
    return NOTE_KIND;
  }

  @Override
  public byte lastUnitKind() {
    return NOTE_KIND;
  }

  @Override
  public Unit unitIn(Keyspace keyspace, KeyEntry entry, ByteBuffer rawKey, ByteBuffer row) {
    byte[] number = KeyLayout.bytes(rawKey.slice().position(KeyLayout.ELEMENT_HEAD));
    return new Unit(
        "note", number, List.of(ByteBuffer.wrap(KeyLayout.bytes(row))), KeyEntry.NO_EXPIRY);
  }

  /** Notes never change, so a merge only adds them. */
  @Override
  public boolean putUnit(
      Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source) {
    new Notes(keyspace, draft)
        .add(ByteBuffer.wrap(unit.name()).getLong(), KeyLayout.bytes(unit.content().get(0)));
    return true;
  }

  @Override
  public void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit) {
    throw new UnsupportedOperationException("no command removes a note");
  }

  @Override
  public ValueType rdbType() {
    return ValueType.LIST;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    out.writer().beginList(entry.size());
    new Notes(keyspace, entry).all().forEach(note -> out.writer().element(ByteBuffer.wrap(note)));
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] note) {
        check.onElement();
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] note) {
        new Notes(keyspace, entry).add(note);
      }
    };
  }
}

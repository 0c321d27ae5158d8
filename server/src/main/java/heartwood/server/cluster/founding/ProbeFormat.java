package heartwood.server.cluster.founding;

import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes probes and their answers, big endian. A reader ignores further bytes at the end, so a
 * later release may add fields there. Stateless.
 *
 * <pre>
 *   1 survey    number(4)
 *   2 join      cluster(8) number(4) address
 *   3 empty     name(8) founder count(2) record…
 *   4 running   cluster(8) address nextNumber(4) hasMetNumber(1), and since 0.9.0: side
 *   5 admitted
 *   6 failed    text
 *
 *   record  = cluster(8) count(2) founder…
 *   founder = address incarnation(8)
 *   address = number(4) host:text redirect(2) proxy(2) peer(2) admin(2)
 *   side    = members:list voters:list peers:list linked:list
 *             count(2) (number(4) incarnation(8))… isServing(1) lastWriteMillis(8) keyCount(8)
 *             directory:text
 *   list    = count(2) (host:text port(2))…
 *   text    = length(2) modified UTF-8
 * </pre>
 */
public final class ProbeFormat {
  private static final int SURVEY = 1;
  private static final int JOIN = 2;
  private static final int EMPTY = 3;
  private static final int RUNNING = 4;
  private static final int ADMITTED = 5;
  private static final int FAILED = 6;

  private interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private ProbeFormat() {}

  public static byte[] encode(Probe probe) {
    return bytes(out -> write(out, probe));
  }

  public static byte[] encode(Answer answer) {
    return bytes(out -> write(out, answer));
  }

  /** Throws {@link MalformedException} if the bytes are no probe. */
  public static Probe decodeProbe(byte[] bytes) {
    return value(bytes, ProbeFormat::readProbe);
  }

  /** Throws {@link MalformedException} if the bytes are no answer. */
  public static Answer decodeAnswer(byte[] bytes) {
    return value(bytes, ProbeFormat::readAnswer);
  }

  private static void write(DataOutputStream out, Probe probe) throws IOException {
    if (probe instanceof Probe.Survey survey) {
      out.writeByte(SURVEY);
      out.writeInt(survey.number());
    } else if (probe instanceof Probe.Join join) {
      out.writeByte(JOIN);
      out.writeLong(join.clusterId());
      out.writeInt(join.number().number());
      write(out, join.address());
    } else {
      throw new AssertionError(probe);
    }
  }

  private static Probe readProbe(DataInputStream in) throws IOException {
    int kind = in.readByte();
    return switch (kind) {
      case SURVEY -> new Probe.Survey(in.readInt());
      case JOIN -> new Probe.Join(in.readLong(), new NodeId(in.readInt()), readAddress(in));
      default -> throw new MalformedException("probe kind: " + kind + " (expected: 1..2)");
    };
  }

  private static void write(DataOutputStream out, Answer answer) throws IOException {
    if (answer instanceof Answer.Empty empty) {
      out.writeByte(EMPTY);
      out.writeLong(empty.nameId());
      write(out, empty.self());
      out.writeShort(empty.prepared().size());
      for (FoundingRecord record : empty.prepared()) {
        write(out, record);
      }
    } else if (answer instanceof Answer.Running running) {
      out.writeByte(RUNNING);
      out.writeLong(running.clusterId());
      write(out, running.address());
      out.writeInt(running.nextNumber());
      out.writeBoolean(running.hasMetNumber());
      if (running.side() != null) {
        write(out, running.side());
      }
    } else if (answer instanceof Answer.Admitted) {
      out.writeByte(ADMITTED);
    } else if (answer instanceof Answer.Failed failed) {
      out.writeByte(FAILED);
      out.writeUTF(failed.reason());
    } else {
      throw new AssertionError(answer);
    }
  }

  private static Answer readAnswer(DataInputStream in) throws IOException {
    int kind = in.readByte();
    return switch (kind) {
      case EMPTY ->
          new Answer.Empty(in.readLong(), readFounder(in), readList(in, ProbeFormat::readRecord));
      case RUNNING ->
          new Answer.Running(
              in.readLong(),
              readAddress(in),
              in.readInt(),
              in.readBoolean(),
              in.available() == 0 ? null : readSide(in));
      case ADMITTED -> new Answer.Admitted();
      case FAILED -> new Answer.Failed(in.readUTF());
      default -> throw new MalformedException("answer kind: " + kind + " (expected: 3..6)");
    };
  }

  private static void write(DataOutputStream out, Side side) throws IOException {
    for (List<PeerAddress> list :
        List.of(side.members(), side.voters(), side.peers(), side.linked())) {
      out.writeShort(list.size());
      for (PeerAddress address : list) {
        out.writeUTF(address.host());
        out.writeShort(address.port());
      }
    }
    out.writeShort(side.incarnations().size());
    for (Map.Entry<Integer, Long> each : side.incarnations().entrySet()) {
      out.writeInt(each.getKey());
      out.writeLong(each.getValue());
    }
    out.writeBoolean(side.isServing());
    out.writeLong(side.lastWriteMillis());
    out.writeLong(side.keyCount());
    out.writeUTF(side.directory());
  }

  private static Side readSide(DataInputStream in) throws IOException {
    return new Side(
        readPeers(in),
        readPeers(in),
        readPeers(in),
        readPeers(in),
        readIncarnations(in),
        in.readBoolean(),
        in.readLong(),
        in.readLong(),
        in.readUTF());
  }

  private static List<PeerAddress> readPeers(DataInputStream in) throws IOException {
    return readList(in, each -> new PeerAddress(each.readUTF(), each.readUnsignedShort()));
  }

  private static Map<Integer, Long> readIncarnations(DataInputStream in) throws IOException {
    Map<Integer, Long> incarnations = new HashMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      incarnations.put(in.readInt(), in.readLong());
    }
    return incarnations;
  }

  private static void write(DataOutputStream out, FoundingRecord record) throws IOException {
    out.writeLong(record.clusterId());
    out.writeShort(record.founders().size());
    for (Founder founder : record.founders()) {
      write(out, founder);
    }
  }

  private static FoundingRecord readRecord(DataInputStream in) throws IOException {
    return new FoundingRecord(in.readLong(), readList(in, ProbeFormat::readFounder));
  }

  private static void write(DataOutputStream out, Founder founder) throws IOException {
    write(out, founder.address());
    out.writeLong(founder.incarnation());
  }

  private static Founder readFounder(DataInputStream in) throws IOException {
    return new Founder(readAddress(in), in.readLong());
  }

  private static void write(DataOutputStream out, MemberAddress address) throws IOException {
    out.writeInt(address.id());
    out.writeUTF(address.host());
    out.writeShort(address.redirectPort());
    out.writeShort(address.proxyPort());
    out.writeShort(address.peerPort());
    out.writeShort(address.adminPort());
  }

  private static MemberAddress readAddress(DataInputStream in) throws IOException {
    return new MemberAddress(
        in.readInt(),
        in.readUTF(),
        in.readUnsignedShort(),
        in.readUnsignedShort(),
        in.readUnsignedShort(),
        in.readUnsignedShort());
  }

  private static <T> List<T> readList(DataInputStream in, Reader<T> element) throws IOException {
    List<T> list = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      list.add(element.read(in));
    }
    return list;
  }

  private static byte[] bytes(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writer.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static <T> T value(byte[] bytes, Reader<T> reader) {
    try {
      return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    } catch (IOException | IllegalArgumentException e) {
      throw new MalformedException("probe or answer: cut short, or with an invalid value");
    }
  }
}

package heartwood.engine.command;

import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** A reply as the text that goes over the wire, one char per byte. */
public class RespText extends ByteBufReplySink {
  private final Supplier<RespVersion> current;

  /**
   * @param version asked at each write, for HELLO changes it and is answered in the new one
   */
  public RespText(Supplier<RespVersion> version) {
    super(Unpooled.buffer(), version.get());
    current = version;
  }

  @Override
  public RespVersion version() {
    return current.get();
  }

  @Override
  public String toString() {
    return buffer().toString(StandardCharsets.ISO_8859_1);
  }
}

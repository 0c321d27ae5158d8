package heartwood.lua.runtime;

/** A value without content that equals only itself, such as {@code cjson.null}. */
public record LightUserdata(String text) {
  /** C's NULL, which a decoder returns for a null value. */
  public static final LightUserdata NULL = new LightUserdata("(nil)");
}

package heartwood.storage.history;

/** How a run writes its {@link Block}s. A release reads the layouts of all earlier ones. */
enum BlockLayout {
  PLAIN,

  /** From state format 6. */
  COMPRESSED,

  /** From state format 13: also compressed, with longer groups and more pages for large values. */
  WIDE
}

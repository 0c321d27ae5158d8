package heartwood.tools.importing;

import heartwood.rdb.SavedIndex;
import heartwood.tools.client.Words;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the indexes and FT commands that the cluster would refuse, by trying them. They count as
 * unsupported data, so that the keys can still be imported. Confined to one thread.
 */
final class IndexCheck {
  private static final int FIRST_ADDED_FIELD = 4;

  /** Most sources need none. */
  private @Nullable DryRun dryRun;

  /**
   * Describes an index that cannot be imported, or returns null. Earlier ones use up the limits.
   */
  @Nullable String unsupported(SavedIndex index) {
    String refusal = refusalOf(index.database(), index.commands(), true);
    return refusal == null ? null : SavedIndex.describe(index.name()) + ": " + refusal;
  }

  /** Describes an FT command that cannot be imported, or returns null. */
  @Nullable String unsupported(List<byte[]> command) {
    List<List<byte[]>> plain = ReplicatedSearch.commands(command);
    if (plain.isEmpty()) {
      return ReplicatedForms.describe(command);
    }
    String refusal = refusalOf(0, plain.stream().map(IndexCheck::standingAlone).toList(), false);
    return refusal == null ? null : ReplicatedForms.describe(command) + ": " + refusal;
  }

  /** The index that FT.ALTER names is not here, so its new fields are tried as an index. */
  private static List<byte[]> standingAlone(List<byte[]> command) {
    if (!Words.name(command).equals("ft.alter") || command.size() < FIRST_ADDED_FIELD) {
      return command;
    }
    List<byte[]> create = Words.of("FT.CREATE", command.get(1), command.get(2));
    create.addAll(command.subList(FIRST_ADDED_FIELD, command.size()));
    return create;
  }

  private @Nullable String refusalOf(int database, List<List<byte[]>> commands, boolean isKept) {
    if (dryRun == null) {
      dryRun = new DryRun();
    }
    String error = dryRun.apply(database, commands, isKept);
    return error == null ? null : error.replaceFirst("^ERR cannot import .*?\"\\.*: (ERR )?", "");
  }
}

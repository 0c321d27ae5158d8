package heartwood.engine.types;

import heartwood.engine.command.data.DataType;
import heartwood.engine.types.hash.HashType;
import heartwood.engine.types.json.JsonType;
import heartwood.engine.types.list.ListType;
import heartwood.engine.types.set.SetType;
import heartwood.engine.types.stream.StreamType;
import heartwood.engine.types.string.StringType;
import heartwood.engine.types.zset.SortedSetType;
import java.util.List;

/** The one place that registers the types of values. */
public final class DataTypes {
  public static final List<DataType> ALL =
      List.of(
          StringType.STRING,
          HashType.HASH,
          ListType.LIST,
          SetType.SET,
          SortedSetType.SORTED_SET,
          StreamType.STREAM,
          JsonType.JSON);

  private DataTypes() {}
}

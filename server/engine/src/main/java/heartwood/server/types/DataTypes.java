package heartwood.server.types;

import heartwood.server.command.data.DataType;
import heartwood.server.types.hash.HashType;
import heartwood.server.types.json.JsonType;
import heartwood.server.types.list.ListType;
import heartwood.server.types.set.SetType;
import heartwood.server.types.stream.StreamType;
import heartwood.server.types.string.StringType;
import heartwood.server.types.zset.SortedSetType;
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

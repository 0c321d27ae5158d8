"""The search API of redis-py 6 or newer, in RESP2 and RESP3. It takes a port."""
import struct
import sys

import redis
from redis.commands.search import reducers
from redis.commands.search.aggregation import AggregateRequest, Desc
from redis.commands.search.field import GeoField, NumericField, TagField, TextField, VectorField
from redis.commands.search.index_definition import IndexDefinition
from redis.commands.search.query import GeoFilter, NumericFilter, Query

TREES = [("Running oak", "leaf", 30, "10.75,59.91"), ("Ash", "leaf", 15, "5.32,60.39"), ("Pine", "needle", 18, "5.33,60.4")]


def same(actual: object, expected: object) -> None:
    assert actual == expected, f"{actual!r} (expected: {expected!r})"


def check(protocol: int) -> None:
    client = redis.Redis("127.0.0.1", int(sys.argv[1]), protocol=protocol, decode_responses=True, socket_timeout=60)
    index = client.ft("py")

    def names(query: Query, **parameters: bytes) -> list[str]:
        found = index.search(query.return_field("name"), parameters or None)
        if isinstance(found, dict):  # Before version 8, redis-py does not parse RESP3.
            return [each["extra_attributes"]["name"] for each in found["results"]]
        return [each.name for each in found.docs]

    index.create_index([TextField("name", weight=2), TagField("kind"), NumericField("height", sortable=True),
                        VectorField("shape", "FLAT", {"TYPE": "FLOAT64", "DIM": 1, "DISTANCE_METRIC": "L2"})],
                       definition=IndexDefinition(prefix=["py:"]))
    for name, kind, height, place in TREES:
        client.hset(f"py:{name}", mapping=dict(name=name, kind=kind, height=height, place=place, shape=struct.pack("<d", height)))
    index.alter_schema_add([GeoField("place")])

    same(names(Query("runs").with_scores().scorer("BM25STD")), ["Running oak"])
    same(names(Query("runs").verbatim()), [])
    same(names(Query("*").sort_by("height", asc=False).paging(1, 2)), ["Pine", "Ash"])
    same(names(Query("@kind:{leaf}").add_filter(NumericFilter("height", 15, NumericFilter.INF, minExclusive=True))), ["Running oak"])
    same(names(Query("-pine").add_filter(GeoFilter("place", 5.3, 60.4, 10))), ["Ash"])
    same(names(Query("*=>[KNN 2 @shape $v AS d]").sort_by("d"), v=struct.pack("<d", 17)), ["Pine", "Ash"])
    groups = index.aggregate(AggregateRequest("*").group_by("@kind", reducers.count(), reducers.avg("@height").alias("mean"))
                             .filter("@mean > 1").sort_by(Desc("@mean")).limit(0, 1))
    same([each["extra_attributes"] for each in groups["results"]] if isinstance(groups, dict)
         else [dict(zip(row[::2], row[1::2])) for row in groups.rows],
         [{"kind": "leaf", "__generated_aliascount": "2", "mean": "22.5"}])
    same(sorted(index.tagvals("kind")), ["leaf", "needle"])
    same(int(index.info()["num_docs"]), 3)
    same("needle" in index.explain("@kind:{needle}"), True)
    index.dropindex(delete_documents=True)
    same(client.keys("py:*"), [])


check(2)
check(3)

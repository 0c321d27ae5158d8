"""RedisVL's semantic cache for tests/check frameworks. At its second start, it compares FT.INFO with its schema."""
import select
import sys
import uuid

from redis import Redis, RedisCluster
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.utils.vectorize import CustomVectorizer

PAUSE_SECONDS = 0.05

url = f"redis://127.0.0.1:{sys.argv[1]}"
client = (RedisCluster if "cluster" in sys.argv else Redis).from_url(url)
cache = SemanticCache(redis_url=url, redis_client=client, vectorizer=CustomVectorizer(lambda text: [1.0, float(len(text))]))
while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0]:
    answer = str(uuid.uuid4())
    cache.store("oak", answer)
    assert [hit["response"] for hit in cache.check("ash")] == [answer]
    print("step", flush=True)

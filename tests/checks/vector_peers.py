"""Draws vectors for vector_speed.py, and times FAISS and NumPy on them. It runs in the Python that has FAISS.

    vector_peers.py FILE DIMENSIONS draw SHAPE COUNT
    vector_peers.py FILE DIMENSIONS time COUNT         prints the ms of CPU time for one KNN 10 of each
"""
import importlib
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

numpy: Any = importlib.import_module("numpy")
CLUSTERS, QUERIES = 200, 15


def draw(shape: str, count: int, dimensions: int) -> Any:
    random = numpy.random.default_rng(1)

    def normal(rows: int) -> Any:
        return random.standard_normal((rows, dimensions), dtype=numpy.float32)

    vectors = normal(count)
    if shape == "equal":  # No bound can exclude any of these.
        return normal(1) + vectors / 1e6
    if shape != "uniform":
        vectors += normal(CLUSTERS)[random.integers(CLUSTERS, size=count)]
    if shape == "close":  # Any two have a cosine of about 0.98.
        vectors += 10 * normal(1)
    if shape == "few-large":
        vectors[:, ::200] *= 20
        vectors[:, 1::200] += 40
    return vectors


def millis(search: Callable[[Any], object], queries: Any) -> float:
    seconds = []
    for query in queries:
        before = time.process_time()
        search(query)
        seconds.append(time.process_time() - before)
    return 1000 * statistics.median(seconds)


def main(file: str, dimensions: str, action: str, *more: str) -> None:
    count = int(more[-1])
    if action == "draw":
        draw(more[0], count, int(dimensions)).astype("<f4").tofile(file)
        return
    faiss: Any = importlib.import_module("faiss")
    everything = numpy.fromfile(file, "<f4").reshape(-1, int(dimensions))
    faiss.normalize_L2(everything)
    vectors, queries, index = everything[:count], everything[-QUERIES:], faiss.IndexFlatIP(int(dimensions))
    index.add(vectors)
    print(millis(lambda query: index.search(query[None], 10), queries),
          millis(lambda query: numpy.argpartition(vectors @ query, -10)[-10:], queries))


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Uses the JSON API of redis-py 5 or newer, in RESP2 and RESP3.

    python3 json_client.py PORT
"""
import sys

import redis
from redis.commands.json.path import Path

DOCUMENT = {'name': 'Åse', 'id': 2 ** 53 + 1, 'score': 1.5, 'on': True, 'tags': ['a'], 'address': {'zip': '0150'}}


def same(actual, expected):
    assert actual == expected, f'{actual!r} (expected: {expected!r})'


for protocol in (2, 3):
    client = redis.Redis('127.0.0.1', int(sys.argv[1]), protocol=protocol, decode_responses=True, socket_timeout=60)
    documents = client.json()
    key, other = f'py{protocol}', f'py{protocol}:other'
    same([module['name'] for module in client.info('modules')['modules']], ['ReJSON', 'search'])
    same([module['name'] for module in client.module_list()], ['ReJSON', 'search'])

    same(documents.set(key, Path.root_path(), DOCUMENT), True)
    same(documents.set(key, '$', 1, nx=True), None)
    same(documents.get(key), DOCUMENT)
    same(documents.get(key, '$.name', '$.on'), {'$.name': ['Åse'], '$.on': [True]})
    same(documents.type(key, '$.id'), ['integer'] if protocol == 2 else [['integer']])
    same(documents.numincrby(key, '$.id', 1), [2 ** 53 + 2])
    same(documents.numincrby(key, '.score', 1), 2.5 if protocol == 2 else [2.5])
    same(documents.toggle(key, '$.on'), [0])
    same(documents.strappend(key, '!', '$.address.zip'), [5])
    same(documents.strlen(key, '$.address.zip'), [5])
    same(documents.arrappend(key, '$.tags', 'c', {'d': 1}), [3])
    same(documents.arrinsert(key, '$.tags', 1, 'b'), [4])
    same(documents.arrindex(key, '$.tags', 'c'), [2])
    same(documents.arrpop(key, '.tags'), {'d': 1})
    same(documents.arrtrim(key, '$.tags', 0, 1), [2])
    same(documents.arrlen(key, '$.*'), [None, None, None, None, 2, None])
    same(documents.merge(key, '$.address', {'zip': None, 'city': 'Oslo'}), True)
    same(documents.objkeys(key, '$.address'), [['city']])
    same(documents.objlen(key), 6)
    same(documents.resp(key, '.tags'), ['[', 'a', 'b'])
    same(documents.mset([(key, '$.on', None), (other, '$', {'on': 1})]), True)
    same(documents.mget([key, other, 'absent'], '$.on'), [[None], [1], None])
    same(documents.debug('MEMORY', key) > 0, True)
    same(documents.pipeline().clear(key, '$.tags').delete(key, '$.id').get(key, '$.tags').execute(), [1, 1, [[]]])
    same(documents.forget(key), 1)
    same(documents.get(key), None)
    print(f'RESP{protocol} ok')

-- Adds a job to a queue, and returns its id.
-- KEYS[1] is the prefix of the queue's keys. ARGV has the options in MessagePack, and the job's data.
local queue = KEYS[1]
local options = cmsgpack.unpack(ARGV[1])
local events = queue .. 'events'

local id = redis.call('INCR', queue .. 'id')
redis.call('HSET', queue .. id, 'name', 'job', 'data', ARGV[2], 'options', cjson.encode(options),
  'added', redis.call('TIME')[1], 'delay', 0, 'priority', 0)
redis.call('XADD', events, '*', 'event', 'added', 'id', id, 'name', 'job')
redis.call('LPUSH', queue .. 'waiting', id)
if not redis.call('HGET', queue .. 'settings', 'paused') then
  redis.call('ZADD', queue .. 'wake-up', 0, 'worker')
end
redis.call('XADD', events, 'MAXLEN', '~', 10000, '*', 'event', 'waiting', 'id', id)
return id

-- Completes the oldest active job if the worker is full, and returns the next job, if one is waiting.
-- KEYS[1] is the prefix of the queue's keys. ARGV[1] has the options in MessagePack.
local queue = KEYS[1]
local options = cmsgpack.unpack(ARGV[1])
local events, active, completed = queue .. 'events', queue .. 'active', queue .. 'completed'
local now = redis.call('TIME')[1]

local function complete(id)
  local job = queue .. id
  if redis.call('GET', job .. ':lock') then
    redis.call('DEL', job .. ':lock')
  end
  redis.call('LREM', active, -1, id)
  redis.call('HINCRBY', job, 'attempts', 1)
  redis.call('HSET', job, 'result', cjson.encode({ id = id }), 'finished', now)
  redis.call('ZADD', completed, id, id)
  for _, old in ipairs(redis.call('ZREVRANGE', completed, options.keep, -1)) do
    redis.call('DEL', queue .. old, queue .. old .. ':logs')
  end
  redis.call('ZREMRANGEBYRANK', completed, 0, -options.keep - 1)
  redis.call('XADD', events, '*', 'event', 'completed', 'id', id)
  redis.call('XTRIM', events, 'MAXLEN', '~', 10000)
end

local function start(id)
  local job = queue .. id
  redis.call('SET', job .. ':lock', 'worker', 'PX', options.lock)
  redis.call('XADD', events, '*', 'event', 'active', 'id', id)
  redis.call('HSET', job, 'started', now)
  redis.call('HINCRBY', job, 'starts', 1)
  return redis.call('HGETALL', job)
end

if redis.call('LLEN', active) >= options.slots then
  complete(redis.call('LINDEX', active, -1))
end
redis.call('ZRANGEBYSCORE', queue .. 'delayed', 0, now, 'LIMIT', 0, 1000)
local id = not redis.call('HGET', queue .. 'settings', 'paused')
  and redis.call('RPOPLPUSH', queue .. 'waiting', active)
return id and start(id)

-- A queue of tasks with delays, leases and a log. ARGV[1] names the step.
local call, prefix = redis.call, KEYS[1] .. ':'
local ready, running, later, done = prefix .. 'ready', prefix .. 'running', prefix .. 'later', prefix .. 'done'
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local steps = {}

local function log(...)
  call('XADD', prefix .. 'log', 'MAXLEN', '~', call('HGET', prefix .. 'totals', 'limit') or 2000, '*', ...)
end

function steps.add(json, body)
  local options, id = cjson.decode(json), call('INCR', prefix .. 'last')
  local fields = {'body', body, 'options', cmsgpack.pack(options), 'created', now}
  for name, value in pairs(options) do
    if type(value) ~= 'table' then
      table.insert(fields, name)
      fields[#fields + 1] = tostring(value)
    end
  end
  call('HMSET', prefix .. id, unpack(fields))
  if options.delay then
    call('ZADD', later, now + options.delay, id)
  else
    call('LPUSH', ready, id)
  end
  log('state', 'new', 'task', id)
  return id
end

function steps.take(worker)
  local due = call('ZRANGEBYSCORE', later, 0, now, 'LIMIT', 0, 10)
  if #due > 0 then
    call('ZREM', later, unpack(due))
    call('RPUSH', ready, unpack(due))
  end
  local id = call('RPOPLPUSH', ready, running)
  if not id or call('EXISTS', prefix .. id) == 0 then
    return nil
  end
  call('SET', prefix .. id .. ':lease', worker, 'PX', 60000)
  call('HINCRBY', prefix .. id, 'starts', 1)
  call('SADD', prefix .. 'leased', id)
  log('state', 'running', 'task', id, 'worker', string.match(worker, '%d+$'))
  return {id, call('HGETALL', prefix .. id)}
end

function steps.finish(result)
  local id = call('LINDEX', running, -1)
  if not id then
    return call('LLEN', ready)
  end
  local task = prefix .. id
  local stored = call('HMGET', task, 'options', 'created', 'error')
  local report = cmsgpack.unpack(stored[1])
  report.millis, report.worker = now - tonumber(stored[2]), call('GET', task .. ':lease')
  call('LREM', running, -1, id)
  call('SREM', prefix .. 'leased', id)
  call('DEL', task .. ':lease')
  call('HSET', task, 'result', result:sub(1, 100), 'report', cjson.encode(report))
  call('HINCRBY', prefix .. 'totals', report.kind, 1)
  call('ZADD', done, now, id)
  local old = call('ZRANGE', done, 0, -501)
  for position = 1, #old do
    call('DEL', prefix .. old[position])
  end
  call('ZREMRANGEBYRANK', done, 0, -501)
  log('state', 'done', 'task', id)
  return table.concat(old, ',')
end

return steps[ARGV[1]](select(2, unpack(ARGV)))

-- A rate limiter with a sliding window of one second.
local time = redis.call('time')
local now = time[1] + time[2] / 1e6
redis.call('zremrangebyscore', KEYS[1], '-inf', now - 1)
local left = math.max(0, tonumber(ARGV[2]) - redis.call('zcard', KEYS[1]))
if left > 0 then
  redis.call('zadd', KEYS[1], now, string.format('%s:%d', ARGV[1], left))
  redis.call('pexpire', KEYS[1], 1000)
end
return {left > 0, left, tostring(now)}

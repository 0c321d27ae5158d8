-- Acknowledges the oldest pending entries of a consumer group.
for _, entry in ipairs(redis.call('XPENDING', KEYS[1], ARGV[1], '-', '+', 10)) do
  redis.call('XACK', KEYS[1], ARGV[1], entry[1])
end
return redis.status_reply('OK')

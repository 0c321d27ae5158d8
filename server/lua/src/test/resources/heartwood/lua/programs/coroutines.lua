-- Coroutines.
local co = coroutine.create(function(a, b)
  local c = coroutine.yield(a + b)
  local d, e = coroutine.yield(c * 2)
  return d, e
end)
print(coroutine.status(co), coroutine.resume(co, 1, 2))
print(coroutine.status(co), coroutine.resume(co, 10))
print(coroutine.resume(co, "x", "y"))
print(coroutine.status(co), coroutine.resume(co))
local gen = coroutine.wrap(function() for i = 1, 3 do coroutine.yield(i, i * i) end end)
print(gen()) print(gen()) print(gen()) print(gen())
print(pcall(gen))
print(coroutine.resume(coroutine.create(function() error("inside") end)))
print(coroutine.resume(coroutine.create(function() error({}) end)))
print(coroutine.resume(coroutine.create(function() local x = nil; x.y = 1 end)))
print(pcall(coroutine.wrap(function() error("wrapped") end)))
print(pcall(coroutine.wrap(function() error({}) end)))
print(pcall(coroutine.yield, 1))
print(coroutine.resume(coroutine.create(function() return pcall(coroutine.yield, 1) end)))
print(coroutine.resume(coroutine.create(function() table.sort({ 1, 2, 3 }, function() coroutine.yield() end) end)))
print(coroutine.running())
local inner
local outer = coroutine.create(function()
  inner = coroutine.create(function() coroutine.yield(coroutine.status(outer_co)) end)
  print(coroutine.status(inner), coroutine.running() == outer_co)
  print(coroutine.resume(inner))
  print(coroutine.status(inner))
  print(coroutine.resume(outer_co))
  coroutine.yield("out")
end)
outer_co = outer
print(coroutine.resume(outer))
print(coroutine.status(outer), coroutine.resume(outer), coroutine.status(outer))
local function walk(t) if type(t) == "table" then for _, v in ipairs(t) do walk(v) end else coroutine.yield(t) end end
local leaves = {}
for leaf in coroutine.wrap(function() walk({ 1, { 2, { 3, 4 }, 5 }, { { 6 } } }) end) do leaves[#leaves + 1] = leaf end
print(table.concat(leaves, " "))
local function producer() return coroutine.create(function() for i = 1, 4 do coroutine.yield("item" .. i) end return nil end) end
local p, items = producer(), {}
while true do local ok, item = coroutine.resume(p); if not item then break end items[#items + 1] = item end
print(table.concat(items, ","), coroutine.status(p))
print(pcall(coroutine.create, 1), pcall(coroutine.create, print), pcall(coroutine.resume, 1), pcall(coroutine.status), pcall(coroutine.wrap))
local tail = coroutine.wrap(function(...) return coroutine.yield(...) end)
print(tail(1, 2, 3)) print(tail(4, 5))
local v = coroutine.wrap(function(...) local t = { coroutine.yield(...) }; return #t, unpack(t) end)
print(v(1, nil, 3)) print(v(7, 8, 9))
local many = {}
for i = 1, 100 do many[i] = coroutine.wrap(function() local n = i; while true do n = n + coroutine.yield(n) end end); many[i]() end
local sum = 0
for r = 1, 5 do for i = 1, 100 do sum = sum + many[i](r) end end
print(sum)
local mt = setmetatable({}, { __index = function(_, k) return coroutine.yield(k) end })
print(coroutine.resume(coroutine.create(function() return mt.x end)))
local deep = coroutine.wrap(function() local function f(n) if n == 0 then coroutine.yield("bottom") return 0 end return 1 + f(n - 1) end return f(1000) end)
print(deep()) print(deep())
print(select("#", coroutine.resume(coroutine.create(function() end))), select("#", coroutine.resume(coroutine.create(function() return nil end))))
local it = coroutine.wrap(function() for i = 1, 2 do for k in (function() return coroutine.yield end)() do break end end return "done" end)
print(pcall(it))
local err = coroutine.create(function() local ok, e = pcall(error, "caught"); coroutine.yield(ok, e); error("final") end)
print(coroutine.resume(err)) print(coroutine.resume(err)) print(coroutine.resume(err), coroutine.status(err))

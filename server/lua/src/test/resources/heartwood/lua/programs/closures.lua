-- Variables that functions share, recursion, varargs and tail calls.
local functions = {}
for i = 1, 3 do
  local j = i * 10
  functions[i] = function(add) j = j + add; return i, j end
end
print(functions[1](1), functions[1](1), functions[2](5), functions[3](0))
local k = 0
local makers = {}
while k < 3 do
  k = k + 1
  local own = k
  makers[k] = { get = function() return own end, set = function(v) own = v end }
end
makers[1].set("x")
print(makers[1].get(), makers[2].get(), makers[3].get())
local n = 0
repeat
  local last = n
  n = n + 1
  local f = function() return last end
until f() >= 3
print(n)
local function counter()
  local count = 0
  local function up() count = count + 1; return count end
  local function down() count = count - 1; return count end
  return up, down, function() return function() return count end end
end
local up, down, deep = counter()
up() up() down()
print(deep()(), up())
local a = 1
local function change() a = 10; return 1 end
print(a + change(), a)
local b = { v = 1 }
local function swap() b = { v = 5 }; return "v" end
print(b[swap()])
local function fact(n) if n <= 1 then return 1 end return n * fact(n - 1) end
print(fact(20))
local function loop(n, sum) if n == 0 then return sum end return loop(n - 1, sum + n) end
print(loop(100000, 0))
local function count(...) return select("#", ...) end
print(count(), count(nil), count(nil, nil), count(1, nil, 3, nil))
local function pass(...) return ... end
print(pass(), (pass(1, 2, 3)), pass(1, 2, 3), pass(4, 5))
print(#{ pass(1, 2), pass(1, 2) }, #{ pass(1, 2), (pass(1, 2)) }, #{ pass() })
local function first(...) local x, y = ...; return x, y end
print(first(), first(1), first(1, 2, 3))
local function old(...) return arg.n, arg[1], arg[2] end
print(old(7, 8, 9))
local function new(...) local x = ...; return x, arg end
print(new(7))
local x, y, z = (function() return 1, 2 end)()
print(x, y, z)
x, y = y, x
print(x, y)
local t = { 1, 2, 3 }
local i = 1
i, t[i] = i + 1, 20
print(i, t[1], t[2])
local q = {}
q.a, q.b, q.c = 1, 2
print(q.a, q.b, q.c)
do local x = 5; do local x = 6; print(x) end print(x) end
print(x)
local s = "outer"
local function shadow(s) return s end
print(shadow("inner"), s)
local obj = { n = 1 }
function obj.plain(x) return x end
function obj:method(x) return self.n + x end
function obj.deep() end
obj.sub = { sub = {} }
function obj.sub.sub:f() return self == obj.sub.sub end
print(obj.plain(3), obj:method(4), obj.sub.sub:f(), obj.method({ n = 10 }, 1))
local r = {}
for i = 1, 10 do
  if i == 3 then r[#r + 1] = "three"
  elseif i % 2 == 0 then r[#r + 1] = i
  elseif i == 9 then break
  else r[#r + 1] = "-" end
end
print(table.concat(r, ","))
for _, v in ipairs({ 1, 2, 3 }) do
  for _, w in ipairs({ 1, 2, 3 }) do
    if w == 2 then break end
    acc = v * w
  end
end
print(acc)
print((function(...) local a, b = ...; return a, b, ... end)(1, 2, 3))
print(pcall(function() local f = 1; f() end))
local v = 1
v = v and v + 1 or v
print(v)
v = { v }
print(v[1])
v = v[1] == 2 and v
print(type(v))

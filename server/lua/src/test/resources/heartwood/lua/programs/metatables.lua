-- Metamethods.
local V = {}
V.__index = V
local function new(x, y) return setmetatable({ x = x, y = y }, V) end
V.__add = function(a, b) return new(a.x + b.x, a.y + b.y) end
V.__sub = function(a, b) return new(a.x - b.x, a.y - b.y) end
V.__mul = function(a, b) if type(a) == "number" then return new(a * b.x, a * b.y) elseif type(b) == "number" then return b * a end return a.x * b.x + a.y * b.y end
V.__div = function(a, b) return "div" end
V.__mod = function(a, b) return "mod" end
V.__pow = function(a, b) return "pow" end
V.__unm = function(a) return new(-a.x, -a.y) end
V.__concat = function(a, b) return "<" .. tostring(a) .. "|" .. tostring(b) .. ">" end
V.__eq = function(a, b) return a.x == b.x and a.y == b.y end
V.__lt = function(a, b) return a.x < b.x end
V.__le = function(a, b) return a.x <= b.x end
V.__call = function(self, ...) return self.x, select("#", ...), ... end
V.__tostring = function(a) return "(" .. a.x .. "," .. a.y .. ")" end
V.__len = function() return 99 end
function V:norm() return self.x * self.x + self.y * self.y end
local a, b = new(1, 2), new(3, 4)
print(tostring(a + b), tostring(a - b), a * b, tostring(2 * a), tostring(a * 2), a / b, a % b, a ^ b, tostring(-a))
print(a .. b, a .. "s", "s" .. a, 1 .. a, a .. 1 .. 2, "x" .. "y" .. a .. "z" .. "w")
print(a == b, a == new(1, 2), a ~= b, a < b, a <= b, a > b, a >= b, a == 1, rawequal(a, new(1, 2)))
print(a(), a(1, 2, 3), #a, a:norm(), a.nothing)
print(pcall(function() return a + 1 end))
print(pcall(function() return a < 1 end))
print(pcall(function() return {} + a end))
local lt = setmetatable({}, { __lt = function() return false end })
print(lt <= lt, lt >= lt, pcall(function() return lt < {} end))
local log = {}
local proxy = setmetatable({}, {
  __index = function(t, k) log[#log + 1] = "get " .. tostring(k); return k .. "!" end,
  __newindex = function(t, k, v) log[#log + 1] = "set " .. tostring(k); rawset(t, k, v) end,
})
print(proxy.a, proxy.b)
proxy.c = 1
proxy.c = 2
print(proxy.c, table.concat(log, ";"))
local base = { hello = "base" }
local mid = setmetatable({ mid = "mid" }, { __index = base })
local top = setmetatable({}, { __index = mid, __newindex = base })
print(top.hello, top.mid, top.none)
top.new = 5
print(rawget(top, "new"), base.new, top.new)
print(getmetatable("x").__index == string, getmetatable({}), getmetatable(1), pcall(getmetatable))
print(pcall(setmetatable, {}, 1), pcall(setmetatable, {}), pcall(setmetatable, 1, {}), setmetatable({}, nil) ~= nil)
local locked = setmetatable({}, { __metatable = "locked" })
print(getmetatable(locked), pcall(setmetatable, locked, {}))
local loop = {}
setmetatable(loop, { __index = loop })
print(pcall(function() return loop.x end))
local chain = setmetatable({}, { __newindex = setmetatable({}, { __newindex = function(t, k, v) base.caught = v end }) })
chain.z = 9
print(base.caught)
print(pcall(function() local t = setmetatable({}, { __index = function(t, k) error("no " .. k, 2) end }); return t.field end))
print(pcall(function() local t = setmetatable({}, { __call = 1 }); t() end))
print(tostring(setmetatable({}, { __tostring = function() return "custom" end })))
print(pcall(function() return setmetatable({}, { __concat = function(a, b) return type(a) .. type(b) end }) .. nil end))
local counted = setmetatable({}, { __index = function(t, i) if i <= 3 then return i * 10 end end })
for i, v in ipairs(counted) do print("not reached") end
for i, v in pairs(setmetatable({ 1 }, { __pairs = error })) do print(i, v) end
print(rawget(proxy, "zz"), #setmetatable({ 1, 2 }, { __len = function() return 7 end }))
local env = setmetatable({}, { __index = _G })
print(env.print == print, rawget(env, "print"))
print(("x"):rep(2), #"abc", ("%d"):format(5))
local e1 = setmetatable({}, { __eq = function() return true end })
local e2 = setmetatable({}, { __eq = function() return true end })
print(e1 == e2, e1 == e1, e1 ~= e2)

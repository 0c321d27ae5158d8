-- Each line is a script that holds ever more memory. It gets the budget in bytes as B.
local s = "x" while true do s = s .. s end
return ("x"):rep(B)
local t = {} while true do t[#t + 1] = ("x"):rep(530000) end
local t = {} while true do t[#t + 1] = #t end
local t = {} while true do table.insert(t, #t) end
local t = {} while true do t[#t + 1] = true end
local t = {} while true do t[#t + 1] = {} end
local t = {} while true do t[#t + 1] = {a = #t} end
local t = {} while true do t[#t + 1] = {#t, #t, #t, #t, #t, #t} end
local t = {} while true do t = {t} end
local t = {} while true do t = setmetatable({}, t) end
local t = {} while true do t[#t + 1] = "k" .. #t end
local t, i = {}, 0 while true do i = i + 1 t[i + 0.5] = i + 1 end
local t, i = {}, 0 while true do i = i + 1 t[{}] = i end
local t = {} for i = 1, B / 16 do t[i] = true end for i = 1, #t do t[i] = i end
local t = {} for i = 1, B / 16 do t[i] = true end for i = 1, #t do t[i] = type(t) end
local t = {} for i = 1, B / 16 do t[i] = true end for i = 1, #t do t[i] = tostring(t) end
local t = {} while true do t[#t + 1] = bit.tohex(1) end
local t = {} while true do t[#t + 1] = select(2, pcall(function() return #nil end)) end
local t = {} while true do t[#t + 1] = {("x"):rep(7000):byte(1, -1)} end
local t = {} while true do t[#t + 1] = (function(...) return arg end)(#t, #t, #t) end
local f while true do local g, a, b, c = f, #"", #"", #"" f = function() return g, a, b, c end end
local t = {} while true do t[#t + 1] = ("x"):rep(1e5):gmatch("x") end
local t = {} while true do t[#t + 1] = ("x"):gmatch("x") end
local t = {} while true do t[#t + 1] = cjson.new() end
local t = {} while true do t[#t + 1] = loadstring("") end
local t = {} while true do t[#t + 1] = loadstring("return '" .. ("x"):rep(1e4) .. "'")() end
local t, s = {}, ("local a, b, c, d = function() end "):rep(40) while true do t[#t + 1] = loadstring(s) end
local s = "a," while true do s = s .. s loadstring("return {" .. s .. "}") end
local s = "function()end," while true do s = s .. s loadstring("return {" .. s .. "}") end
local s = ("x"):rep(1e5) load(function() return s end)
local t = {} while true do t[#t + 1] = coroutine.wrap(function() end) end
local t = {} while true do local c = coroutine.wrap(function(s) coroutine.yield() end) c(("x"):rep(1e5)) t[#t + 1] = c end
local t = {} while true do local c = coroutine.create(function(s) error() end) coroutine.resume(c, ("x"):rep(1e5)) t[#t + 1] = c end
local t = {} local function f(n) local a, b, c, d, e, g, h = -n, -n, -n, -n, -n, -n, -n if n == 0 then coroutine.yield() end return 1 + f(n - 1) end while true do local c = coroutine.wrap(f) c(10000) t[#t + 1] = c end
local function f(...) return 1 + f(("x"):rep(7000):byte(1, -1)) end f()
local function f() local s = ("x"):rep(1e5) return 1 + f() end f()
local function f() local s = ("x"):rep(B / 8) coroutine.wrap(f)() end f()
local s, t = ("x"):rep(1e5), {} for i = 1, 1e4 do t[i] = s end return table.concat(t)
local s = ("x"):rep(1e5) return s:gsub("x", s)
local s = ("x"):rep(B / 8) local function f() return ("ab"):gsub(".", function(c) return c == "a" and s or f() end) end f()
local s = ("x"):rep(B / 4) return s:match(("("):rep(32) .. ".*" .. (")"):rep(32))
local s, t = ("x"):rep(1e5), {} for i = 1, 7000 do t[i] = s end return ("%s"):rep(7000):format(unpack(t))
local t = {("x"):rep(1000)} for i = 1, 60 do t = {t, t} end return cjson.encode(t)
local t = {("x"):rep(1e5)} for i = 1, 14 do t = {t, t, t} end return cmsgpack.pack(t)
return cjson.decode("[" .. ("1,"):rep(B / 8) .. "1]")
return cjson.decode("[" .. ("{},"):rep(B / 8) .. "1]")
return cjson.decode("[" .. ('"a",'):rep(B / 16) .. "1]")
return cjson.decode(("1"):rep(B * 0.8))
return cmsgpack.unpack("\221\255\255\255\255" .. ("\1"):rep(B / 4))
return tonumber(("1"):rep(B * 0.8))
return tonumber(("\255"):rep(B * 0.8), 16)
return _G[("\255"):rep(B * 0.8)]
return collectgarbage(("\255"):rep(B * 0.8))
return loadstring("", ("\255"):rep(B * 0.8))
pcall(function() local s = "x" while true do s = s .. s end end)
xpcall(function() local s = "x" while true do s = s .. s end end, function() end)
coroutine.resume(coroutine.create(function() local s = "x" while true do s = s .. s end end))

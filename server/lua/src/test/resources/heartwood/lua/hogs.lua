-- Each line is a script that never ends, or takes memory without end.
while true do end
local function f() return f() end f()
local function f() return 1 + f() end while true do pcall(f) end
while true do pcall(error) end
while true do pcall(function() while true do end end) end
pcall(pcall, pcall, function() while true do end end)
xpcall(function() while true do end end, function() while true do end end)
while true do xpcall(error, function() error("x") end) end
coroutine.wrap(function() while true do coroutine.yield() end end)() while true do end
local co = coroutine.wrap(function() while true do coroutine.yield() end end) while true do co() end
local t = {} while true do t[#t + 1] = coroutine.create(function() end) end
local t = {} local function deep(n) if n == 0 then coroutine.yield() end return 1 + deep(n - 1) end while true do local c = coroutine.create(deep) coroutine.resume(c, 10000) t[#t + 1] = c end
while true do local s = ("x"):rep(1e6) end
local s = "x" while true do s = s .. s end
local s = "x" while true do s = s .. "y" end
local t = {} while true do t[#t + 1] = 1 end
local t = {} while true do t[#t + 1] = {} end
local t = {} local i = 0 while true do i = i + 1 t["k" .. i] = i end
local t = {} local i = 0 while true do i = i + 1 t[i] = i t[i - 10] = nil end
local t = {} local i = 0 while true do i = i + 1 t["k" .. i] = i t["k" .. i - 1023] = nil end
local t = {} for i = 1, 1e5 do t[i] = i end while true do table.insert(t, 1, 0) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do table.remove(t, 1) t[1e5] = 1 end
local t = {} for i = 1, 1e5 do t["k" .. i] = i end for i = 1, 1e5 do t["k" .. i] = nil end while true do next(t) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do table.concat(t) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do table.sort(t, function(a, b) return a > b end) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do pcall(table.sort, t, function(a, b) return true end) end
local t = {} for i = 1, 7000 do t[i] = i end while true do select("#", unpack(t)) end
local t = {} for i = 1, 7000 do t[i] = i end local function f(...) return ... end while true do f(unpack(t)) end
local t = {} for i = 1, 7000 do t[i] = i end while true do math.max(unpack(t)) end
local t = {} for i = 1, 200 do t[i] = i end while true do string.char(unpack(t)) end
local function f(...) return f(1, ...) end f()
local function f(...) local a = {...} return f(1, ...) end f()
return ("a"):rep(40):find((".-"):rep(20) .. "b")
local s = ("a"):rep(1e6) while true do s:find("b", 1, true) end
local s, p = ("a"):rep(1e6), ("a"):rep(1e3) .. "b" while true do s:find(p, 1, true) end
local s = ("a"):rep(1e6) while true do s:find("[^a]") end
local s = ("a"):rep(1e5) while true do s:find("a*b") end
local s = ("("):rep(1e5) while true do s:find("%b()") end
local s = ("a"):rep(1e5) while true do s:match("(a*)%1b") end
local p = "[" .. ("b"):rep(1e5) .. "]" local s = ("a"):rep(1e5) while true do s:find(p) end
local s = ("a"):rep(1e5) while true do s:gsub("a", "%0%0%0%0%0%0%0%0%0") end
local s = ("a"):rep(1e5) while true do s:gsub("a", s) end
local s = ("a"):rep(1e5) while true do for w in s:gmatch("a") do end end
while true do string.format("%99.99f", 1e300) end
while true do string.format("%.99f", 1e-300) end
while true do string.format("%.14g", 1.2345e-300) end
while true do tostring(1.2345e-300) end
while true do tostring(0.1 + 0.2) end
local x = 0.1 while true do local s = x .. "" x = x + 0.1 end
while true do tonumber("1.7976931348623157e308") end
local s = ("1"):rep(1e5) while true do tonumber(s) end
local s = ("1"):rep(1e5) while true do local x = s + 1 end
local s = ("1"):rep(1e5) while true do tonumber(s, 16) end
local s = (" "):rep(1e6) while true do tonumber(s) end
local s = "0x" .. ("1"):rep(1e5) while true do tonumber(s) end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) while true do local c = a == b end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) while true do local c = a < b end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) local t = {[a] = 1} while true do local c = t[b] end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) local t = {[a] = 1} while true do t[b] = 2 end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) local t = {[a] = 1} while true do rawget(t, b) end
local a, b = ("x"):rep(1e6), ("x"):rep(1e6) while true do rawequal(a, b) end
local t = {} for i = 1, 60 do t = {t, t} end return #cjson.encode(t)
local t = {} for i = 1, 60 do t = {a = t, b = t} end while true do cmsgpack.pack(t) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do cjson.encode(t) end
local t = {} for i = 1, 1e5 do t[i] = i + 0.1 end while true do cjson.encode(t) end
local s = "[" .. ("1,"):rep(1e5) .. "1]" while true do cjson.decode(s) end
local s = "[" .. ("{},"):rep(1e5) .. "1]" while true do cjson.decode(s) end
local s = '"' .. ("a"):rep(1e6) .. '"' while true do cjson.decode(s) end
local s = '"' .. ("\\u0041"):rep(1e5) .. '"' while true do cjson.decode(s) end
local s = (" "):rep(1e6) .. "1" while true do cjson.decode(s) end
local s = ("1"):rep(1e5) while true do cjson.decode(s) end
local s = ("["):rep(1000) .. ("]"):rep(1000) while true do cjson.decode(s) end
local s = ("\1"):rep(5000) while true do cmsgpack.unpack(s) end
local s = ("\145"):rep(999) .. "\1" while true do cmsgpack.unpack(s) end
local s = "\221\255\255\255\255" .. ("\1"):rep(1e6) while true do pcall(cmsgpack.unpack, s) end
local f = ("b"):rep(1e4) local a = {} for i = 1, 7000 do a[i] = 1 end while true do pcall(struct.pack, f, unpack(a)) end
local s = ("a"):rep(1e6) while true do struct.unpack("s", s .. "\0") end
local s = ("a"):rep(1e6) while true do pcall(struct.unpack, "s", s) end
local f = ("x"):rep(1e6) while true do struct.size(f) end
while true do struct.pack("i32i32i32i32i32i32i32i32", 1, 1, 1, 1, 1, 1, 1, 1) end
local s = "return " .. ("1+"):rep(1e4) .. "1" while true do loadstring(s) end
local s = ("local a = 1 "):rep(150) while true do loadstring(s) end
local s = "x = '" .. ("a"):rep(1e6) .. "'" while true do loadstring(s) end
local s = "--" .. ("a"):rep(1e6) while true do loadstring(s) end
local s = "return " .. ("a and "):rep(1e4) .. "1" while true do loadstring(s) end
local s = "x = {" .. ("a,"):rep(1e4) .. "}" while true do loadstring(s) end
while true do load(function() return "x = 1 " end) end
local s = ("a"):rep(1e6) while true do s:upper() end
local s = ("a"):rep(1e6) while true do s:sub(2) end
local s = ("a"):rep(1e6) while true do s:byte(1, 5000) end
local s = ("a"):rep(1e6) while true do s:reverse() end
local s = ("a"):rep(1e6) while true do pcall(error, s) end
local s = ("a"):rep(1e6) while true do pcall(function() error(s) end) end
local s = ("a"):rep(1e6) while true do pcall(function() local x = {} x[s].y = 1 end) end
local s = ("a"):rep(1e6) while true do pcall(function() return _G[s] end) end
local s = ("a"):rep(1e6) while true do pcall(collectgarbage, s) end
local s = ("a"):rep(1e6) while true do pcall(cjson.encode_invalid_numbers, s) end
local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) while true do pcall(function() return t[1] end) end
local t = setmetatable({}, {__tostring = function(t) return tostring(t) end}) while true do pcall(tostring, t) end
local t = setmetatable({}, {__eq = function(a, b) return a == b end}) local u = setmetatable({}, getmetatable(t)) while true do pcall(function() return t == u end) end
local function f() return ("x"):gsub("x", f) end while true do pcall(f) end
local function f() table.sort({1, 2, 3}, f) end while true do pcall(f) end
local function f() return pcall(f) end while true do f() end
local function f() return coroutine.wrap(f)() end while true do pcall(f) end
local t = {} for i = 1, 100 do t[i] = ("x"):rep(i) end while true do for k, v in pairs(t) do end end
local t = {} for i = 1, 1e6 do t[i] = i end while true do local n = #t end
local t = {} for i = 1, 1000 do t[2 ^ 20 * i + 0.5] = i end local i = 0 while true do i = i + 1 t[i * 2 ^ 32] = i end
while true do math.pow(1.1, 1000.5) math.sin(1e300) math.exp(700) end
while true do math.sin(1e300) end
while true do bit.tohex(1) end
local f = ("%s"):rep(1e4) while true do pcall(string.format, f) end
local t = {} for i = 1, 7900 do t[i] = "x" end local f = ("%s"):rep(7900) while true do string.format(f, unpack(t)) end
local t = {1} while true do t[1] = nil t[2] = 1 t[2] = nil t[1] = 1 end
local t = {} for i = 1, 1e5 do t[i] = i end while true do for i = 1e5, 1, -1 do t[i] = nil end for i = 1e5, 1, -1 do t[i] = i end end
local t = {} for i = 1, 1e5 do t[i] = i end while true do table.maxn(t) end
local t = {} for i = 1, 1e5 do t[i] = i end while true do ipairs(t) table.foreach(t, function() end) end

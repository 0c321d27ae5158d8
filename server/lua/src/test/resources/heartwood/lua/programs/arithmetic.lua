-- Operators, conversions and the text of numbers.
print(7 % 3, -7 % 3, 7 % -3, -7 % -3, 5.5 % 2, -5.5 % 2, 1 % 0 ~= 1 % 0)
print(2 ^ 10, 2 ^ -1, 2 ^ 0.5, (-8) ^ (1 / 3) ~= (-8) ^ (1 / 3), -2 ^ 2, 2 ^ 3 ^ 2)
print("10" + 5, "0x10" * 2, " 7 " - 1, 10 .. 20, -"2", "1e1" / 4)
print(1 / 3, 100 / 3, 1e100, 1e14, 123456789012345, 1234567890123456, 0.1 + 0.2, 1e-5, 123e-7)
print(1 == 1.0, "1" == 1, 0.1 + 0.2 == 0.3, 1 < 2, "a" < "b", "a" < "B", "" < "a", "a\0b" < "a\0c")
print(2 ^ 53, 2 ^ 53 + 1, 2 ^ 63, -2 ^ 63, 2 ^ 1023 * 2, -(2 ^ 1023 * 2))
print(not nil, not 0, not "", nil == false, 1 and 2, nil and 1, false or nil, nil or false)
print(1 and nil or 3, 1 or error("not reached"), nil and error("not reached"))
print(5 - -3, - - 4, not not 1, #"abc" + 1, -#"abc", 2 * -3)
print(0xff, 0XFF, 0xA.8p1 == nil, 1e2, .5, 3., 3e-2)
print(tonumber("0x"), tonumber("1e"), tonumber(""), tonumber(" "), tonumber("1 2"), tonumber("0x1p4"))
print(tonumber("  12  "), tonumber("1."), tonumber(".5"), tonumber("."), tonumber("- 1"), tonumber("+5"), tonumber("--5"))
print(tonumber("10", 2), tonumber("zz", 36), tonumber("ff", 16), tonumber("0xff", 16), tonumber("8", 8), tonumber("7", 8), tonumber(" 11 ", 2))
print(tonumber("inf"), tonumber("nan") ~= tonumber("nan"), tonumber("infinity"), tonumber("1e400"), tonumber("-1e400"))
print(tonumber({}), tonumber(nil), tonumber(true), pcall(tonumber))
print(pcall(tonumber, "1", 1), pcall(tonumber, "1", 37), pcall(tonumber, {}, 3))
print(math.floor(-3.5), math.ceil(-3.5), math.floor(3), math.max(1, 5, 3), math.min(4, 2, 8), math.abs(-3))
print(math.fmod(7, 3), math.fmod(-7, 3), math.fmod(7, -3), math.mod(5, 3), math.modf(3.7), math.modf(-3.7))
print(math.modf(5), math.modf(1 / 0), math.modf(-1 / 0), math.frexp(8), math.frexp(0.3), math.frexp(0), math.ldexp(0.5, 4))
print(math.sqrt(16), math.exp(0), math.log(1), math.log10(1000), math.deg(math.pi), math.rad(180), math.pi)
print(math.sin(1), math.cos(1), math.tan(1), math.asin(0.5), math.acos(0.5), math.atan(1), math.atan2(1, -1))
print(math.sinh(1), math.cosh(1), math.tanh(1), math.pow(2, 0.5), math.huge, -math.huge)
print(pcall(math.floor), pcall(math.floor, "x"), pcall(math.floor, {}), math.floor("3.7"), pcall(math.max))
local x = 0 / 0
print(x == x, x ~= x, x < 1, x > 1, not (x < 1), x <= x)
local t = {}
print(pcall(function() t[x] = 1 end))
print(pcall(function() t[nil] = 1 end))
print(t[nil], t[x])
for i = 1, 3 do acc = i end
for i = 3, 1, -1 do t[#t + 1] = i end
for i = 1, 0 do error("not reached") end
for i = 0.1, 0.35, 0.1 do t[#t + 1] = i end
for i = "1", "3" do t[#t + 1] = i end
print(table.concat(t, " "))
print(pcall(function() for i = "a", 2 do end end))
print(pcall(function() for i = 1, {} do end end))
print(pcall(function() for i = 1, 2, false do end end))
print(1e15, 1e16, 123456.789e3, 5e-324, 1.7976931348623157e308, 2 ^ 31, 2 ^ 32, -1e15)
print(99999999999999, 100000000000000, 999999999999999, 0.1, 1 / 7, 3.14159265358979)

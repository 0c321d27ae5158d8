-- Tables, their library, length and holes, traversal.
local t = { 10, 20, 30, nil }
print(#t, #{ 1, nil, 3 }, #{ nil, nil, 3 }, #{ nil }, #{ n = 1 }, #{ 1, 2, nil, 4 })
local h = {}
for i = 1, 10 do h[i] = i end
h[5] = nil
print(#h)
h[10] = nil
print(#h)
local g = {}
g[1], g[2], g[4] = 1, 2, 4
print(#g)
g[3] = 3
print(#g)
local back = {}
for i = 20, 1, -1 do back[i] = i end
print(#back)
print(table.concat({ 1, 2, "x", 4.5 }, "-"), table.concat({}), table.concat({ 1, 2, 3 }, ",", 2), table.concat({ 1, 2, 3 }, ",", 2, 2), table.concat({ 1 }, ",", 2))
print(pcall(table.concat, { 1, {}, 3 }), pcall(table.concat, { 1 }, ",", 1, 3), pcall(table.concat))
table.insert(t, 40)
table.insert(t, 1, 0)
print(table.concat(t, " "), #t)
print(table.remove(t), table.remove(t, 1), table.remove(t, 2), table.concat(t, " "))
print(table.remove({}), select("#", table.remove({})), table.remove({ 1, 2 }, 5))
print(pcall(table.insert, { 1 }), pcall(table.insert, { 1 }, 1, 2, 3), pcall(table.insert, nil, 1))
table.insert(t, 6, "far")
print(t[6], #t)
print(table.maxn({ 1, 2, [10] = 1, x = 3, [2.5] = 1 }), table.maxn({}), table.getn({ 1, 2 }))
print(pcall(table.setn, {}, 1))
local sorted = { 5, 2, 8, 1, 9, 3, 7, 4, 6, 0 }
table.sort(sorted)
print(table.concat(sorted, " "))
table.sort(sorted, function(a, b) return a > b end)
print(table.concat(sorted, " "))
local words = { "pear", "Apple", "fig", "apple", "Fig", "" }
table.sort(words)
print(table.concat(words, " "))
print(pcall(table.sort, { 1, "x", 2 }))
print(pcall(table.sort, { 3, 1, 2 }, 5))
print(pcall(table.sort, { 1, 2, 3, 4, 5, 6 }, function() return true end))
local records = {}
for i = 1, 50 do records[i] = { key = i * 7 % 10, n = i } end
table.sort(records, function(a, b) return a.key < b.key end)
local order = {}
for i, r in ipairs(records) do order[i] = r.key .. ":" .. r.n end
print(table.concat(order, " "))
local keys = {}
for k, v in pairs({ a = 1, b = 2, c = 3, 10, 20 }) do keys[#keys + 1] = tostring(k) .. "=" .. v end
table.sort(keys)
print(table.concat(keys, " "))
local gone = { a = 1, b = 2, c = 3, d = 4, 1, 2, 3 }
for k in pairs(gone) do gone[k] = nil end
print(next(gone), #gone)
print(next({}), next({ 5 }), next({ 5 }, 1), pcall(next, {}, "x"), pcall(next))
print(rawget(t, 1), rawequal(t, t), rawequal({}, {}), rawset(t, "q", 1) == t, t.q)
print(unpack({ 1, 2, 3 }), unpack({ 1, 2, 3 }, 2), unpack({ 1, 2, 3 }, 2, 5), unpack({}, 1, 2))
print(pcall(unpack, {}, 1, 1e6), select("#", unpack({}, 1, 7000)), select("#", unpack({}, 5, 1)))
print(select(2, "a", "b", "c"), select(-1, "a", "b", "c"), select("#"), pcall(select, 0), pcall(select, -5, 1))
print(table.foreach({ 5, 6 }, function(k, v) if k == 2 then return v end end))
print(table.foreachi({ 5, 6, 7 }, function(i, v) if i == 3 then return v * 2 end end), table.foreach({}, print))
local mixed = { 1, 2, [3] = 3, [4] = 4, x = "y", ["a b"] = 1, [1.5] = "f", [true] = "b"; 5 }
print(mixed[1], mixed[2], mixed[3], mixed[4], mixed.x, mixed["a b"], mixed[1.5], mixed[true], mixed[false])
local nested = { { 1, 2 }, { x = { y = { 5 } } } }
print(nested[1][2], nested[2].x.y[1], nested[2]["x"]["y"][1])
print(pcall(function() return nested[3].x end))
print(pcall(function() return nested[2].z.y end))
local big = {}
for i = 1, 1000 do big[i] = i end
for i = 1, 990 do table.remove(big, 1) end
print(#big, big[1], big[10], big[11])
local queue, first, last = {}, 1, 0
for i = 1, 500 do
  last = last + 1; queue[last] = i
  if i % 3 ~= 0 then queue[first] = nil; first = first + 1 end
end
print(first, last, queue[first], queue[last])
local m = {}
for i = 1, 300 do m["k" .. i] = i end
for i = 1, 300, 2 do m["k" .. i] = nil end
local n, sum = 0, 0
for k, v in pairs(m) do n = n + 1; sum = sum + v end
print(n, sum)
for i = 1, 40 do
  local holes = {}
  for j = 1, i do if j % 4 ~= 3 then holes[j] = j end end
  acc = (acc or "") .. #holes .. " "
end
print(acc)
print(#{ 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, nil, nil }, #{ n = 1, 1, 2, nil, 3, nil })
local t51 = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, unpack({ 52, 53, 54 }) }
print(#t51, t51[50], t51[51], t51[54])

-- Small programs as people write them.
local function queens(n)
  local count, cols, d1, d2 = 0, {}, {}, {}
  local function place(row)
    if row > n then count = count + 1 return end
    for c = 1, n do
      if not cols[c] and not d1[row + c] and not d2[row - c] then
        cols[c], d1[row + c], d2[row - c] = true, true, true
        place(row + 1)
        cols[c], d1[row + c], d2[row - c] = nil, nil, nil
      end
    end
  end
  place(1)
  return count
end
print(queens(6))
local function sieve(n)
  local flags, primes = {}, {}
  for i = 2, n do flags[i] = true end
  for i = 2, n do
    if flags[i] then
      primes[#primes + 1] = i
      for j = i * i, n, i do flags[j] = false end
    end
  end
  return primes
end
local primes = sieve(200)
print(#primes, table.concat(primes, " "))
local Stack = {}
Stack.__index = Stack
function Stack.new() return setmetatable({ n = 0 }, Stack) end
function Stack:push(...) for _, v in ipairs({ ... }) do self.n = self.n + 1; self[self.n] = v end return self end
function Stack:pop() local v = self[self.n]; self[self.n] = nil; self.n = self.n - 1; return v end
local st = Stack.new():push(1, 2, 3):push("x")
print(st:pop(), st:pop(), st.n)
local function serialize(v, indent)
  indent = indent or ""
  if type(v) ~= "table" then return type(v) == "string" and string.format("%q", v) or tostring(v) end
  local keys = {}
  for k in pairs(v) do keys[#keys + 1] = k end
  table.sort(keys, function(a, b) return tostring(a) < tostring(b) end)
  local out = {}
  for _, k in ipairs(keys) do out[#out + 1] = indent .. "  " .. tostring(k) .. " = " .. serialize(v[k], indent .. "  ") end
  return "{\n" .. table.concat(out, ",\n") .. "\n" .. indent .. "}"
end
print(serialize({ 1, "two", { x = true, y = { 1.5 } }, name = "n\"q" }))
local function csv(line)
  local fields = {}
  line = line .. ","
  local start = 1
  repeat
    if line:find('^"', start) then
      local a, c
      local i = start
      repeat a, i, c = line:find('"("?)', i + 1) until c ~= '"'
      local f = line:sub(start + 1, i - 1)
      fields[#fields + 1] = f:gsub('""', '"')
      start = line:find(",", i) + 1
    else
      local next = line:find(",", start)
      fields[#fields + 1] = line:sub(start, next - 1)
      start = next + 1
    end
  until start > #line
  return fields
end
print(table.concat(csv('a,"b ""quoted"", c",,d'), "|"))
local memo = setmetatable({}, { __index = function(t, n) local v = n < 2 and n or t[n - 1] + t[n - 2]; rawset(t, n, v); return v end })
print(memo[70])
local function hash(s) local h = 5381; for i = 1, #s do h = (h * 33 + s:byte(i)) % 4294967296 end return h end
print(hash("heartwood"), hash(""))
local words = {}
for w in ("the quick brown fox jumps over the lazy dog the end"):gmatch("%a+") do words[w] = (words[w] or 0) + 1 end
local list = {}
for w, n in pairs(words) do list[#list + 1] = w end
table.sort(list, function(a, b) if words[a] ~= words[b] then return words[a] > words[b] end return a < b end)
for i = 1, 4 do list[i] = list[i] .. "=" .. words[list[i]] end
print(table.concat(list, " "))
local function gcd(a, b) while b ~= 0 do a, b = b, a % b end return a end
print(gcd(1071, 462), gcd(17, 5))
local function permute(a, n, out)
  n = n or #a
  out = out or {}
  if n <= 1 then out[#out + 1] = table.concat(a) else
    for i = 1, n do a[n], a[i] = a[i], a[n]; permute(a, n - 1, out); a[n], a[i] = a[i], a[n] end
  end
  return out
end
print(table.concat(permute({ "a", "b", "c", "d" }), " "))
local matrix = {}
for i = 1, 4 do matrix[i] = {} for j = 1, 4 do matrix[i][j] = i * j - (i == j and 1 or 0) end end
local trace = 0
for i = 1, 4 do for j = 1, 4 do for k = 1, 4 do if i == j then trace = trace + matrix[i][k] * matrix[k][j] end end end end
print(trace)
local function bucket(capacity, rate, now, state)
  local tokens = math.min(capacity, (state.tokens or capacity) + (now - (state.at or now)) * rate)
  local allowed = tokens >= 1
  return allowed, { tokens = allowed and tokens - 1 or tokens, at = now }
end
local state, taken = {}, 0
for now = 1, 20 do for _ = 1, 3 do local ok; ok, state = bucket(5, 1.5, now, state); if ok then taken = taken + 1 end end end
print(taken, state.tokens)

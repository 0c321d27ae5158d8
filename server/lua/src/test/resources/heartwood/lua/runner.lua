-- Returns a function that runs a program and returns all that it shows: what it prints and returns,
-- or its error. The same text runs under lua5.1 and under our interpreter.

local function show(value)
  local kind = type(value)
  if kind == "table" or kind == "function" or kind == "thread" or kind == "userdata" then
    return kind
  end
  return (tostring(value):gsub("%-nan", "nan"))
end

local function showAll(...)
  local shown = {}
  for i = 1, select("#", ...) do
    shown[i] = show((select(i, ...)))
  end
  return table.concat(shown, "\t")
end

local known = {}
for name in pairs(_G) do
  known[name] = true
end

return function(source)
  local output = {}
  local function write(line)
    output[#output + 1] = line .. "\n"
  end
  function print(...)
    write(showAll(...))
  end
  local chunk, message = loadstring(source, "@user_script")
  if chunk then
    write(showAll(pcall(chunk)))
  else
    write("does not compile: " .. message)
  end
  for name in pairs(_G) do
    _G[name] = known[name] and _G[name] or nil
  end
  return table.concat(output)
end

-- Returns a function that shows values so that each byte can be read, and tables in one order.

local show

local function text(s)
  return '"' .. s:gsub('[%c"\\\127-\255]', function(c) return string.format("\\%03d", c:byte()) end) .. '"'
end

local function showTable(t)
  local shown = {}
  for k, v in pairs(t) do
    shown[#shown + 1] = "[" .. show(k) .. "]=" .. show(v)
  end
  table.sort(shown)
  return "{" .. table.concat(shown, ",") .. "}"
end

function show(value)
  if value == cjson.null then
    return "null"
  elseif type(value) == "string" then
    return text(value)
  elseif type(value) == "table" then
    return showTable(value)
  elseif type(value) == "number" then
    return (string.format("%.17g", value):gsub("^%-nan", "nan"))
  end
  return type(value) == "function" and "function" or tostring(value)
end

return function(...)
  local shown = {}
  for i = 1, select("#", ...) do
    shown[i] = show((select(i, ...)))
  end
  return table.concat(shown, " ")
end

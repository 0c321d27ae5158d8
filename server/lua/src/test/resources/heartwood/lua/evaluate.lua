-- Runs each argument as an expression and shows its values, or its error, on a line.

local show = (function() SHOW end)()

local lines = {}
for i, expression in ipairs(ARGV) do
  lines[i] = show(pcall(function()
    return assert(loadstring("return " .. expression, "@user_script"))()
  end))
end
return table.concat(lines, "\n")

-- The commands "hold" and "release" for HAProxy's socket. In between, new connections wait, for at most ten seconds.
-- "set maxconn frontend" would do the same, but raising that limit again deadlocks HAProxy 2.6.12.
local held_until = 0
local gate_address = "abns@hold-" .. os.getenv("MYSQL_LISTEN")

local function is_held() return core.now().sec < held_until end

core.register_cli({ "hold" }, "hold : let new connections wait", function() held_until = core.now().sec + 10 end)
core.register_cli({ "release" }, "release : let them go on", function() held_until = 0 end)

-- Closes each connection when the hold ends.
core.register_service("gate", "tcp", function()
  while is_held() do core.msleep(2) end
end)

-- An action waits for the gate instead of sleeping: HAProxy drops an action's timer that has expired by the time the
-- action yields, and the connection then waits for the whole inspect-delay (tcp_inspect_request() in tcp_rules.c).
core.register_action("hold", { "tcp-req" }, function()
  while is_held() do
    local gate = core.tcp()
    gate:settimeout(11)
    if gate:connect(gate_address) then gate:receive("*a") else core.msleep(2) end
    gate:close()
  end
end)

-- The commands "hold" and "release" for HAProxy's socket. In between, new connections wait, for at most ten seconds.
-- "set maxconn frontend" would do the same, but raising that limit again deadlocks HAProxy 2.6.12.
local held_until = 0

core.register_cli({ "hold" }, "hold : let new connections wait", function() held_until = core.now().sec + 10 end)
core.register_cli({ "release" }, "release : let them go on", function() held_until = 0 end)

core.register_action("hold", { "tcp-req" }, function()
  while core.now().sec < held_until do core.msleep(2) end
end)

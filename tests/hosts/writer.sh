#!/usr/bin/env bash
# Inserts up to 20 rows a second through HAProxy, and prints the time and the key of each acknowledged row.
# The writer has no timeout, so the proxy must close its connection to a dead master.
while true; do
  yes 'INSERT shop.orders VALUES (UUID()) RETURNING id; DO SLEEP(0.05);' |
    mariadb --no-defaults --host 127.0.0.1 --user shop --batch --skip-column-names --unbuffered --skip-reconnect
  sleep 0.1
done | while read -r id; do echo "$EPOCHREALTIME $id"; done

#!/usr/bin/env bash
# words.pl reports the refused words of added comments and texts, and nothing else.
set -euo pipefail

found=$(perl "$(dirname "${BASH_SOURCE[0]}")/words.pl" <<'DIFF' | cut -d' ' -f1 | xargs
+++ b/a.cpp
@@ -1,2 +1,6 @@
 // An old picture.
-// It waits with patience.
+// It starts anew.
+wait(patience, find_obstacle(), "trouble");
+log("no acker answers");
+// Likewise for a replica.
+// See `patience` and obstacle().
+++ b/a.md
@@ -0,0 +9,2 @@
+The key `Patience` is a timeout.
+Two obstacles remain.
DIFF
) && { echo 'words.pl has accepted the sample' >&2; exit 1; }
[[ $found == 'a.cpp:2: a.cpp:4: a.cpp:5: a.md:10:' ]] || { echo "words.pl has reported: $found" >&2; exit 1; }

# shellcheck shell=bash
# Runs the commands of a page, and compares their output with what the page shows.
# shellcheck disable=SC2154 # work and source_dir, of the script that sources this file

# Leaves out blank lines, the widths of columns, and the values that differ between runs.
normalize() {
  sed -E 's/[0-9]{4}-[0-9-]{5} [0-9:]{8}/TIME/g; s/epoch [0-9]+/EPOCH/; s/[0-9]+ bytes/SIZE/
    s/[0-9.]+-MariaDB[^,]*/VERSION/; s/\b0-([0-9])-[0-9]+/GTID of \1/g
    s/[[:space:]]+/ /g; s/^ //; s/ $//; /^$/d'
}

# is_shown OUTPUT SHOWN: "..." stands for any text, and alone on a line for any number of lines.
is_shown() {
  local pattern
  pattern=$(normalize <<<"$2" | sed -zE 's/[][\\*?()]/\\&/g; s/\n?\.\.\.\n?/*/g; s/ \*/*/g; s/\*+/*/g')
  # shellcheck disable=SC2053 # it is a pattern
  [[ $(normalize <<<"$1") == $pattern ]]
}

# block PAGE HEADING NUMBER sh|sql|text: the section's block of that kind and number, or the text block that directly
# follows the sh block.
block() {
  awk -v heading="$2" -v number="$3" -v wanted="$4" '
    /^```/ {
      inside = !inside
      if (inside) kind = substr($0, 4)
      if (inside && kind == (wanted == "sql" ? "sql" : "sh")) selected = in_section && ++count == number
      next
    }
    inside { if (selected && kind == wanted) print; next }
    sub(/^#+ /, "") { in_section = $0 == heading }
    NF { selected = 0 }
  ' "$source_dir/docs/$1"
}

# attempt PAGE HEADING NUMBER STATUS
attempt() {
  local commands shown status=0
  commands=$(block "$1" "$2" "$3" sh) shown=$(block "$1" "$2" "$3" text)
  [[ -n $commands ]] || { echo "the page has no such commands"; exit 1; }
  bash -ec "$commands" >"$work/output" 2>&1 </dev/null || status=$?
  printf '%s\n' "$commands" "--- the page shows (exit status $4):" "$shown" "--- the output is (exit status $status):" \
    "$(<"$work/output")" >"$work/difference"
  ((status == $4)) && is_shown "$(<"$work/output")" "${shown:-...}" && rm "$work/difference"
}

# follow PAGE HEADING [NUMBER]: the commands must succeed at the first attempt.
follow() {
  echo "$SECONDS s: $*"
  attempt "$1" "$2" "${3:-1}" 0
}

# observe PAGE HEADING [NUMBER [STATUS]]: repeats commands that change nothing until their output is as shown.
observe() {
  echo "$SECONDS s: $*"
  await attempt "$1" "$2" "${3:-1}" "${4:-0}"
}

# follow_sql SERVER PAGE HEADING [NUMBER]
follow_sql() {
  local statements
  echo "$SECONDS s: $*"
  statements=$(block "$2" "$3" "${4:-1}" sql)
  [[ -n $statements ]] && sql "$1" "$statements"
}

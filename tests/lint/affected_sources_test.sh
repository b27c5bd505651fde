#!/usr/bin/env bash
# affected_sources_test.sh SCRIPT: which sources the lint selects after changes in a small repository.
set -euo pipefail
script=$1
command -v git >/dev/null || { echo 'SKIPPED: git is not installed' && exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

expect() {
  diff <(printf '%s' "$1") <("$script" "$tree" "${@:2}" || echo failed)
}

mkdir -p src/{one,other}
echo '#include <map>' | tee src/{one,other}/group.hpp >/dev/null
echo '#include "one/group.hpp"' | tee src/one/{direct.cpp,middle.hpp} >/dev/null
echo '#include <one/middle.hpp>' >src/one/indirect.cpp
echo '#include "other/group.hpp"' >src/other/user.cpp
git init --quiet
git add .
tree=$(git write-tree)
expect ''

# A header is checked through one of its users.
echo 'struct Group;' >>src/one/group.hpp
expect $'tidy src/one/direct.cpp\nsyntax src/one/direct.cpp\n'

# A lost include affects all users, but not those of another header with the same name.
echo 'struct Group;' >src/one/group.hpp
touch src/new.cpp
tidy=$'tidy src/new.cpp\ntidy src/one/direct.cpp\n'
expect "$tidy"$'syntax src/new.cpp\nsyntax src/one/direct.cpp\nsyntax src/one/indirect.cpp\n'

# The limit leaves out no check of clang-tidy.
expect "$tidy"$'syntax src/new.cpp\n' 1

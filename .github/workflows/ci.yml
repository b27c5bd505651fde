# Runs .ci/run on Debian 12. For a tag, it also runs the remaining tests, and attaches the packages to a release.
name: CI
on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.ref_type == 'tag' && 360 || 90 }}
    container:
      # Debian 12 with GCC 16, CMake 4.4 and Node.js 26 as g++, cmake and node.
      image: ${{ vars.BUILD_IMAGE }}
      # The tests create network namespaces and mounts, and keep their servers' data in /dev/shm.
      options: --init --privileged --tmpfs /dev/shm:exec,size=8g
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # clang-tidy checks what has changed since an earlier commit
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/orchestrator/tidy
          key: build-${{ github.sha }}
          restore-keys: build-
      - run: git config --global --add safe.directory "$PWD" && .ci/run
      - if: github.ref_type == 'tag'
        run: ./dev test --before-release
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages/*.deb

  release:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes 'See CHANGELOG.md.' ./*.deb
        env:
          GH_TOKEN: ${{ github.token }}

# The compiler and libraries from conda-forge, for systems whose own are too old. See docs/develop/libraries.md.
name: orchestrator
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx >=16
  - cmake >=4.4
  - ninja
  - ccache
  - catch2
  - fmt >=9
  - libboost-devel >=1.81
  - libsqlite
  - mariadb-connector-c
  - openssl >=3
  - prometheus-cpp
  - re2
  # Earlier builds bring their own copy of fmt.
  - spdlog >=1.11
  - sqlitecpp
  - zlib
  - zstd
  # For ./dev and the tests.
  - curl
  - jq

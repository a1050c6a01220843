# The tools and libraries of a build without root or apt (docs/INSTALLING.md).
# tools/conda-environment reads the dependencies, one a line, and adds those of the chosen systems.
name: raftperf
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gcc
  - gxx
  - binutils
  - sysroot_linux-64=2.28  # the oldest glibc that the programs run on
  - cmake>=3.22
  - ninja
  - pkg-config
  - go-nocgo>=1.26
  - nodejs>=20
  - pip  # fetches llhttp, which conda-forge may not have
  - setuptools
  - benchmark
  - cereal
  - cli11
  - cpp-httplib
  - fmt
  - gtest
  - libnghttp2
  - nlohmann_json
  - openssl
  - rapidcheck
  - tomlplusplus
  - zlib

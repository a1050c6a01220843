# Runs each suite of .ci/run as a job of its own. CONTRIBUTING.md describes them.
name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  suite:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        suite: [gate, systems, deep]
    runs-on: ubuntu-24.04
    timeout-minutes: 250
    container:
      # .ci/fresh-machine needs Debian's package sources, mounts and namespaces. The tests need loop
      # devices, and room for the clusters' logs in /dev/shm.
      image: debian:12
      options: --privileged --init --volume /dev:/dev --volume /mnt:/var/tmp
    steps:
      - name: Prepare the container
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory '*'
          # Ubuntu's kernel denies user namespaces to ordinary users by default.
          echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The gate lints what has changed since the last release.
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - name: Run the suite
        env:
          SUITE: ${{ matrix.suite }}
        run: .ci/run "$SUITE"

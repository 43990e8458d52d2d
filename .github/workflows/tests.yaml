name: tests
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - run: ./trireme test --quick
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      - run: sudo install "$RUNNER_TEMP/bin/micromamba" /usr/local/bin/ # sudo has its own PATH
      - run: sudo .ci/run
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: tests
          path: target/tests
  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # `recordings` and `scenarios` report themselves as skipped, because the recordings are not in the repository.
        step: [recordings, scenarios, simulation, fuzz, parsers, apply, controllers, programs, add-ons, operators, chaos, overload, restarts, image, package, systemd, kubeadm, ceph, arm64, upgrade, power-cuts, random-faults, life, against]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # `upgrade`, `life` and `against` build the last release
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      - run: sudo install "$RUNNER_TEMP/bin/micromamba" /usr/local/bin/ # sudo has its own PATH
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring # mmdebstrap verifies Debian with it
      - run: sudo .ci/nightly ${{ matrix.step }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ matrix.step }}
          path: |
            target/nightly
            !target/nightly/packages

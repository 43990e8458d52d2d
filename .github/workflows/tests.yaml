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
        # `scenarios` needs the recordings, `apply` a kube-apiserver, and `add-ons` Traefik.
        step: [simulation, fuzz, chaos, overload, restarts, image, package, systemd, ceph, upgrade, power-cuts, random-faults, against]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # `upgrade` and `against` build the releases
      - run: sudo .ci/nightly ${{ matrix.step }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: ${{ matrix.step }}
          path: target/nightly

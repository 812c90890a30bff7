# contrib/check at each push and pull request, and with --all each night.
name: check

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests make network and mount namespaces, and run programs in /dev/shm.
      options: --init --privileged --tmpfs /dev/shm:exec,size=8g
    steps:
      - name: Install Git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: contrib/check
        if: github.event_name == 'push' || github.event_name == 'pull_request'
      - run: contrib/check --all
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs
          path: build/check/**/*.log

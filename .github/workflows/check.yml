# contrib/check and the linters at each push, contrib/check --all for a pull request,
# and --long each week or on request. Each part is a job. Another job runs both commands
# of the README as an ordinary user, under AppArmor and systemd, which containers lack.
name: check

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  readme:
    name: ${{ matrix.command }} on Ubuntu
    strategy:
      fail-fast: false
      matrix:
        command: [contrib/demo --once, contrib/check]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: ${{ matrix.command }}

  parts:
    runs-on: ubuntu-latest
    outputs:
      arguments: ${{ steps.list.outputs.arguments }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        name: List the parts
        shell: bash
        run: |
          list() {
            contrib/check "$1" --list | sed "s/ .*//; s/^/$1 /" | jq -Rnc '[inputs]'
          }
          case $GITHUB_EVENT_NAME in
          push) arguments='["", "--all lint"]' ;;
          pull_request) arguments=$(list --all) ;;
          *) arguments=$(list --long) ;;
          esac
          echo "arguments=$arguments" >>"$GITHUB_OUTPUT"

  check:
    name: check ${{ matrix.arguments }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        arguments: ${{ fromJSON(needs.parts.outputs.arguments) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests make network and mount namespaces, and keep programs and Debian roots in /dev/shm.
      options: --init --privileged --tmpfs /dev/shm:exec,dev,suid,size=8g
    steps:
      - name: Install Git, and a library that Node.js needs
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git libatomic1
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: contrib/check ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs ${{ matrix.arguments }}
          path: build/check/**/*.log

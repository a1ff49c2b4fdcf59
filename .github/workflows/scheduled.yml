name: scheduled

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-tests:
    uses: ./.github/workflows/tests.yml
    with:
      command: npx -y deno@2.9.6 task test:install --release && npx -y deno@2.9.6 task test:release
      timeout-minutes: 180

  systems:
    uses: ./.github/workflows/systems.yml

  quick-tests:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npx -y deno@2.9.6 task test

  simulate:
    strategy:
      fail-fast: false
      matrix:
        flags: ["", "--records"]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Run seeds that no earlier run has had
        env:
          FLAGS: ${{ matrix.flags }}
        run: |
          first=$((1000000 + GITHUB_RUN_NUMBER * 1000))
          npx -y deno@2.9.6 task sim --seeds="$first..$((first + 999))" ${FLAGS:+"$FLAGS"}

  properties:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: PROPERTY_SEED="$GITHUB_RUN_NUMBER" npx -y deno@2.9.6 task test lib/ scripts/

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npx -y deno@2.9.6 audit

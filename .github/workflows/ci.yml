name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/tests.yml
    with:
      command: bash .ci/run
      timeout-minutes: 45

name: tests

on:
  workflow_call:
    inputs:
      command:
        required: true
        type: string
      timeout-minutes:
        required: true
        type: number

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    # Tests of faults need root, network namespaces, mounts and control groups.
    container:
      image: python:3.15-bookworm
      options: --init --privileged --cgroupns=host --sysctl net.ipv6.conf.all.disable_ipv6=0
    env:
      FAIL_ON_SKIP: "1"
    steps:
      - uses: actions/checkout@v7
        with:
          # Tests of upgrades run the released commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-go@v7
        with:
          go-version-file: config/templates/go/go.mod
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        env:
          VERSION: 3.10.3
        run: |
          curl -fsSL -o /tmp/maven.tar.gz \
            "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz"
          tar xzf /tmp/maven.tar.gz -C /opt
          echo "/opt/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
      - run: ${{ inputs.command }}

name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"

  test:
    uses: ./.github/workflows/tests.yml
    with:
      command: bash .ci/run
      timeout-minutes: 45

  release-tests:
    uses: ./.github/workflows/tests.yml
    with:
      command: npx -y deno@2.9.6 task test:install --release && npx -y deno@2.9.6 task test:release
      timeout-minutes: 180

  build:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - name: Build the binaries and the npm tarball
        run: |
          mkdir release
          npx -y deno@2.9.6 task compile --all
          mv dist/conveyor-etl-router-* release/
          npm pack --pack-destination release
          cp LICENSE dist/bundle/THIRD_PARTY_NOTICES.txt release/
          cd release
          tar -xOzf ./*.tgz package/dist/bundle/THIRD_PARTY_NOTICES.txt | cmp - THIRD_PARTY_NOTICES.txt
          sha256sum -- conveyor-etl-router-* > SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release/

  start:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, file: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, file: aarch64-unknown-linux-gnu }
          - { os: macos-latest, file: aarch64-apple-darwin }
          - { os: macos-15-intel, file: x86_64-apple-darwin }
          - { os: windows-latest, file: x86_64-pc-windows-msvc.exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Check the notices, start a node and call it
        shell: bash
        env:
          BINARY: ./conveyor-etl-router-${{ matrix.file }}
        run: |
          chmod +x "$BINARY"
          "$BINARY" licenses | cmp - THIRD_PARTY_NOTICES.txt
          "$BINARY" quickstart > node.log 2>&1 &
          trap 'cat node.log; kill $!' EXIT
          for _ in $(seq 60); do
            "$BINARY" describe pipeline orders && exit
            sleep 1
          done
          exit 1

  publish:
    needs: [version, test, release-tests, start]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - name: Build and push the image
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          npx -y deno@2.9.6 task image --builder=docker --tag="$image"
          docker run --rm "$image" --version
          docker run --rm "$image" licenses | cmp - release/THIRD_PARTY_NOTICES.txt
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker push "$image"
      - name: Create the release
        run: |
          gh release create "$GITHUB_REF_NAME" release/* --verify-tag \
            --notes "See CHANGELOG.md, and docs/upgrading.md before you upgrade."

# Builds the downloads of a release, and tests each on its own system. It publishes nothing.
name: systems

on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Build the archives and the npm tarball
        run: |
          npx -y deno@2.9.6 task compile --all --archive
          npm pack --pack-destination dist/release
          cd dist/release
          tar -xOzf ./*.tgz package/dist/bundle/THIRD_PARTY_NOTICES.txt |
            cmp - <(tar -xOzf ./*-x86_64-unknown-linux-gnu.tar.gz THIRD_PARTY_NOTICES.txt)
      - uses: actions/upload-artifact@v7
        with:
          name: release-archives
          path: dist/release/
          retention-days: 7

  posix:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, target: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu }
          - { os: macos-latest, target: aarch64-apple-darwin }
          - { os: macos-15-intel, target: x86_64-apple-darwin }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: release-archives
          path: dist/release
      - name: Verify and unpack the archive
        working-directory: dist/release
        env:
          TARGET: ${{ matrix.target }}
        run: |
          shasum -a 256 --check SHA256SUMS
          tar -xzf ./*-"$TARGET".tar.gz
          ./conveyor-etl-router licenses | cmp - THIRD_PARTY_NOTICES.txt
      - name: Run the portable suite
        run: npx -y deno@2.9.6 run --no-config --allow-all tests/portable/run.ts dist/release/conveyor-etl-router

  windows:
    needs: build
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: release-archives
          path: dist/release
      - name: Verify and unpack the archive
        working-directory: dist/release
        shell: pwsh
        run: |
          $zip = Get-Item *-x86_64-pc-windows-msvc.zip
          $line = "$((Get-FileHash $zip).Hash)  $($zip.Name)"
          if ((Get-Content SHA256SUMS) -notcontains $line) { throw "wrong checksum" }
          Expand-Archive $zip .
      - name: Run the portable suite, with a second drive and a share
        shell: pwsh
        run: |
          $drive = New-Item -ItemType Directory "$env:RUNNER_TEMP\drive"
          $share = New-Item -ItemType Directory "$env:RUNNER_TEMP\share"
          subst X: $drive.FullName
          New-SmbShare -Name portable -Path $share.FullName -FullAccess Everyone
          npx -y deno@2.9.6 run --no-config --allow-all tests/portable/run.ts `
            '--drive=X:\' '--share=\\localhost\portable' dist/release/conveyor-etl-router.exe

  image:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, arch: amd64, target: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, arch: arm64, target: aarch64-unknown-linux-gnu }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    env:
      ARCH: ${{ matrix.arch }}
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: release-archives
          path: dist/release
      - name: Build the image from the binary in the archive, and call its node
        run: |
          version=$(node -p 'require("./package.json").version')
          image="conveyor-etl-router:$version"
          tar -xzf dist/release/*-"$TARGET".tar.gz -C dist
          npx -y deno@2.9.6 run --allow-all scripts/image.ts --builder=docker
          docker run --rm "$image" licenses | cmp - dist/THIRD_PARTY_NOTICES.txt
          docker run --detach --name node "$image" --node-id 1 --insecure
          trap 'docker logs node; docker rm --force node' EXIT
          timeout 60 sh -c 'until docker exec node conveyor-etl-router get services; do sleep 1; done'
          docker save --output "dist/conveyor-etl-router-$version-image-$ARCH.tar" "$image"
          gzip dist/*-image-*.tar
      - uses: actions/upload-artifact@v7
        with:
          name: release-image-${{ matrix.arch }}
          path: dist/*-image-*.tar.gz
          retention-days: 7

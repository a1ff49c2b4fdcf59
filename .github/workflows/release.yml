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
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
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

  systems:
    uses: ./.github/workflows/systems.yml

  publish:
    needs: [version, test, release-tests, systems]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          merge-multiple: true
          path: dist/release
      - name: Add the deployment files, and push the image for both architectures
        run: |
          repository="ghcr.io/${GITHUB_REPOSITORY,,}"
          version="${GITHUB_REF_NAME#v}"
          image="$repository:$version"
          npx -y deno@2.9.6 task release --image="$repository"
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          for arch in amd64 arm64; do
            docker load --input "dist/release/conveyor-etl-router-$version-image-$arch.tar.gz"
            docker tag "conveyor-etl-router:$version" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          echo "IMAGE=$image" >> "$GITHUB_ENV"
      # A new package can be private. Make it public in its settings, then run this job again.
      - name: Pull the image without a login
        run: |
          docker logout ghcr.io
          if ! docker pull "$IMAGE"; then
            echo "::error::$IMAGE cannot be pulled without a login; make the package public, and run this job again"
            exit 1
          fi
      - name: Create the release
        run: |
          gh release create "$GITHUB_REF_NAME" dist/release/* --verify-tag \
            --notes "The image is $IMAGE. See docs/install.md, CHANGELOG.md, and docs/upgrading.md before you upgrade."

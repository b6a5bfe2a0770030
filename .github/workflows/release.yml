# Publishes the archives and Debian packages for a tag. This workflow passes actionlint, but has not run on GitHub yet.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write # also needed to download from a draft
defaults:
  run:
    shell: bash
env:
  GH_REPO: ${{ github.repository }}
jobs:
  tests:
    uses: ./.github/workflows/test.yml
    permissions:
      contents: read

  draft:
    needs: tests
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.26.x
          check-latest: true
      - uses: goreleaser/goreleaser-action@v7
        with:
          version: "~> v2"
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ github.token }}

  try:
    needs: draft
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: ubuntu-latest, archive: linux_amd64.tar.gz, unpack: tar -xzf}
          - {os: macos-latest, archive: darwin_arm64.tar.gz, unpack: tar -xzf}
          - {os: windows-latest, archive: windows_amd64.zip, unpack: unzip -q}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - run: gh release download "$GITHUB_REF_NAME" --pattern '*_${{ matrix.archive }}' --output '${{ matrix.archive }}'
        env:
          GH_TOKEN: ${{ github.token }}
      - run: ${{ matrix.unpack }} '${{ matrix.archive }}'
      - run: cd ramaworkshop_* && ./ramaworkshop check --solutions first-module

  publish:
    needs: try
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - run: gh release edit "$GITHUB_REF_NAME" --draft=false
        env:
          GH_TOKEN: ${{ github.token }}

# Makes the files of a release from a tag, and publishes them where the secrets of docs/internals/releasing.md are set.
name: Release

on:
  push:
    tags: ["**"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The native executable needs the C library of the system that links it, so that is an old one. buildah mounts file systems.
    container:
      image: debian:12
      options: --privileged --init
    env:
      BUILDAH_ISOLATION: chroot
      STORAGE_DRIVER: vfs
      MAINTAINER: ${{ vars.MAINTAINER }}
    steps:
      - name: What the checkout, the SDK, the release and its check need
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates curl git libicu72 gcc libc6-dev python3 zip buildah unzip kcat \
            rpm cpio lintian clang gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user-static
      - name: Let the image for arm64 run its build steps
        run: |
          mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
          [ -e /proc/sys/fs/binfmt_misc/qemu-aarch64 ] || cat /usr/lib/binfmt.d/qemu-aarch64.conf > /proc/sys/fs/binfmt_misc/register
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v6
        with:
          # The release contains this SDK's runtime. global.json would select the first one, without any security fix.
          dotnet-version: 11.0.x
      - run: .github/release/make --tag "$GITHUB_REF_NAME"
      - run: tests/proofs/release/run artifacts/release
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: artifacts/release
          if-no-files-found: error

  # A job of its own, so that the build never sees a secret. The runner has gh, dotnet, buildah and helm.
  publish:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      # For the signatures of the attestations, and for Trusted Publishing.
      id-token: write
      attestations: write
    env:
      # A condition cannot read a secret.
      NUGET_USER: ${{ secrets.NUGET_USER }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: ${{ runner.temp }}/release
      # A private repository has attestations only with GitHub Enterprise Cloud, and the step would fail.
      - name: Attest the provenance of every file
        if: ${{ !github.event.repository.private }}
        uses: actions/attest@v4
        with:
          subject-checksums: ${{ runner.temp }}/release/SHA256SUMS
      - name: Attest the SBOM
        if: ${{ !github.event.repository.private }}
        uses: actions/attest@v4
        with:
          subject-checksums: ${{ runner.temp }}/release/SHA256SUMS
          sbom-path: ${{ runner.temp }}/release/sbom.cdx.json
      # The key is valid for an hour.
      - name: Get a key for nuget.org by Trusted Publishing
        id: nuget
        if: ${{ env.NUGET_USER != '' }}
        uses: NuGet/login@v1
        with:
          user: ${{ env.NUGET_USER }}
      - run: .github/release/publish "$RUNNER_TEMP/release" "${GITHUB_REF_NAME#v}"
        env:
          GH_REPO: ${{ github.repository }}
          RELEASE_TOKEN: ${{ secrets.RELEASE_TOKEN }}
          REGISTRY: ${{ secrets.REGISTRY }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          NUGET_API_KEY: ${{ steps.nuget.outputs.NUGET_API_KEY }}

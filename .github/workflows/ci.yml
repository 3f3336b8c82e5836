name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        consul: [oldest, image]
    uses: ./.github/workflows/run.yml
    with:
      command: .ci/run
      consul: ${{ matrix.consul }}

  all-tests:
    if: github.event_name == 'schedule' || startsWith(github.ref, 'refs/tags/v')
    strategy:
      fail-fast: false
      matrix:
        consul: [oldest, image]
    uses: ./.github/workflows/run.yml
    with:
      command: bin/test --nightly
      consul: ${{ matrix.consul }}

  # A job for each run, so that a failure skips no other.
  nightly:
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        command:
          - bin/official-test
          - bin/module-life
          - bin/drill --all --except ecs-versus-script --check
          - bin/drill --faults --check
          - bin/drill --alarms --check
          - bin/drill --scenario route --scenario route-no-store --check
          # A benchmark: without --check it fails on lost writes and wrong answers, and only reports its times.
          - bin/drill --scenario ecs-versus-script
    uses: ./.github/workflows/run.yml
    with:
      command: ${{ matrix.command }}
      consul: image

  # Each architecture's image is built on that architecture.
  image:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [test, all-tests]
    strategy:
      # In turn, so that the second finds the first one's draft. GitHub accepts several drafts for one tag.
      max-parallel: 1
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: "25"
      - name: Build the files of the release
        run: |
          # bin/lib/fetch/maven needs the package lists.
          sudo apt-get -qq update
          bin/release
      - name: Push the image
        id: push
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker tag "consul-launcher:$version" "$name:$version-$(uname -m)"
          docker push "$name:$version-$(uname -m)"
          digest=$(docker image inspect --format '{{ index .RepoDigests 0 }}' "$name:$version-$(uname -m)")
          printf 'name=%s\ndigest=%s\nsbom=target/release/consul-launcher-%s-sbom.json\n' \
              "$name" "${digest#*@}" "$version" >>"$GITHUB_OUTPUT"
      - name: Attest the image's provenance
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
      - name: Attest the image's SBOM
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          sbom-path: ${{ steps.push.outputs.sbom }}
          push-to-registry: true
      - name: Add the files to a draft of the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          drafts=$(gh release list --json tagName,isDraft --jq '.[] | select(.isDraft) | .tagName')
          if ! grep -qxF "$GITHUB_REF_NAME" <<<"$drafts"; then
              gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file CHANGELOG.md
          fi
          mv target/release/SHA256SUMS "target/release/SHA256SUMS-$(uname -m)"
          gh release upload "$GITHUB_REF_NAME" --clobber target/release/*

  release:
    needs: image
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - name: Join the images of both architectures, and publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$name:$version" "$name:$version-x86_64" "$name:$version-aarch64"
          gh release edit "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft=false

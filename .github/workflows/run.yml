# One command of ci.yml with one Consul, on a bare machine of each architecture.
name: Run

on:
  workflow_call:
    inputs:
      command:
        description: The command, run in the checkout
        type: string
        required: true
      consul:
        description: The version of Consul, as bin/consul takes it
        type: string
        required: true

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 350
    # A bare Debian with Python: the scripts install what they need, a Docker engine included.
    container:
      image: python:3.15-slim-bookworm
      # That engine can limit memory only in the host's cgroups. The init reaps the orphans of tests.
      options: --privileged --cgroupns host --init --volume /var/lib/docker
    steps:
      # The runner mounts its engine's socket (actions/runner#827). Tests need an engine with their loopback and files.
      - name: Make room for the job's own Docker engine
        run: |
          umount /var/run/docker.sock
          rm /var/run/docker.sock
      - name: Install git
        run: |
          apt-get -qq update
          apt-get -qq install -y --no-install-recommends ca-certificates curl git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # With the commits from whose Terraform state bin/module-life upgrades.
          fetch-depth: 0
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: "25"
      - name: Install Terraform and tflint
        working-directory: /tmp
        env:
          TERRAFORM: 1.15.5
          TFLINT: 0.62.1
        run: |
          apt-get -qq install -y --no-install-recommends unzip
          platform=linux_$(dpkg --print-architecture)
          curl -fsSL --remote-name-all \
              "https://releases.hashicorp.com/terraform/$TERRAFORM/terraform_${TERRAFORM}_"{"$platform.zip",SHA256SUMS} \
              "https://github.com/terraform-linters/tflint/releases/download/v$TFLINT/"{"tflint_$platform.zip",checksums.txt}
          sha256sum --check --ignore-missing "terraform_${TERRAFORM}_SHA256SUMS" checksums.txt
          unzip -q "terraform_${TERRAFORM}_$platform.zip" terraform -d /usr/local/bin
          unzip -q "tflint_$platform.zip" tflint -d /usr/local/bin
      - name: Fetch Consul
        env:
          VERSION: ${{ inputs.consul }}
        run: |
          consul=$(bin/consul "$VERSION")
          echo "CONSUL_BINARY=$consul" >>"$GITHUB_ENV"
      - run: ${{ inputs.command }}

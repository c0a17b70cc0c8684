name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A push to a pull request cancels its earlier run. Each run on main has a group of its own, because GitHub cancels a
# group's queued run even without cancel-in-progress.
concurrency:
  group: ci-${{ github.event_name == 'pull_request' && github.ref || github.run_id }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # A pull request runs the stages of `.ci/run`, and `compatibility`. A push to main runs all of `.ci/run matrix` too.
        stage: >-
          ${{ fromJSON(github.event_name == 'pull_request'
          && '["readme", "compatibility", "site", "lint", "flowable-8", "cases"]'
          || '["readme", "compatibility", "site", "lint", "flowable-8", "cases",
          "flowable-7", "admin-ui", "databases", "load", "spring-boot", "second-data-source", "web-layers",
          "lines", "libraries", "bundle"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the compatibility checks read earlier releases
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v4
        if: matrix.stage == 'site' || matrix.stage == 'lint'
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2 # MySQL, Gradle and JDK 17 are installed with it
        if: matrix.stage == 'databases' || matrix.stage == 'second-data-source' || matrix.stage == 'lines' || matrix.stage == 'libraries'
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends prometheus
        if: startsWith(matrix.stage, 'flowable-') || matrix.stage == 'admin-ui' || matrix.stage == 'load'
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.stage }}
          path: '**/target/surefire-reports'

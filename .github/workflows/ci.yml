name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.stage }} (JDK ${{ matrix.java }})
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: [readme, flowable-8, flowable-7, compatibility, lines, lint, bundle, repeats]
        java: [17, 25]
        exclude:
          - { stage: lines, java: 25 } # the oldest Spring Boot lines predate it
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the compatibility checks read earlier releases
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - uses: mamba-org/setup-micromamba@v2 # MySQL is installed with it
        if: startsWith(matrix.stage, 'flowable-') || matrix.stage == 'lines' || matrix.stage == 'repeats'
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends prometheus
        if: startsWith(matrix.stage, 'flowable-')
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.stage }}-${{ matrix.java }}
          path: '**/target/surefire-reports'

# Searches new seeds for an hour in each of four jobs, then merges their results. Copy this file to .github/workflows/
# of a repository that has harness in its package.json, and replace raft with your system.
# A private repository pays for every job's minutes; see docs/guides/ci.md before you add shards or time.
name: campaign

on: workflow_dispatch

permissions:
  contents: read

jobs:
  explore:
    runs-on: ubuntu-24.04
    # Leave time after --for to shrink a failure and to upload the results.
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: >-
          npx --no -- harness explore --system raft --nemesis all --for 1h --seed ${{ github.run_number }}000000
          --shard ${{ matrix.shard }}/${{ strategy.job-total }} --keep-going --keep-data never
          --store shards/${{ matrix.shard }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          # The nodes' data folders may contain secrets.
          path: |
            shards
            !shards/**/nodes/*/data

  merge:
    needs: explore
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          # Each artifact brings its own folder, because the action creates none if only one shard has uploaded.
          merge-multiple: true
      - run: npx --no -- harness merge shards/*
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: campaign
          path: store

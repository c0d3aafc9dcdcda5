# Runs ten million seeds in 25 jobs, then merges their results. Copy this file to .github/workflows/
# of a repository that has harness in its package.json, and replace raft with your system.
name: campaign

on: workflow_dispatch

permissions:
  contents: read

jobs:
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - run: >-
          npx harness explore --system raft --nemesis all --seeds 10000000 --seed 1
          --shard ${{ matrix.shard }}/${{ strategy.job-total }} --keep-going
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: store

  merge:
    needs: explore
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - run: npx harness merge shards/*
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: campaign
          path: store

# Tests every system in containers under every nemesis, using the commands in the README, and runs many new seeds in
# simulation. The results are uploaded, so that a failure can be inspected later and reproduced with the command in its
# report.
name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  registry:
    name: list the systems
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      systems: ${{ steps.list.outputs.systems }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      - id: list
        run: |
          systems=$(./bin/harness list --json | node -p '
            const { systems } = JSON.parse(fs.readFileSync(0, "utf8"));
            JSON.stringify(systems.filter(({ kind }) => kind === "protocol").map(({ name }) => name))')
          echo "systems=$systems" >>"$GITHUB_OUTPUT"

  containers:
    name: ${{ matrix.system }} in containers
    needs: registry
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJSON(needs.registry.outputs.systems) }}
    env:
      # The job summary points to this artifact for the reports.
      HARNESS_ARTIFACT: reports-${{ matrix.system }}
      HISTORY: history
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      # Restore the results of earlier nights for comparison.
      - uses: actions/cache/restore@v6
        with:
          path: history
          key: history-${{ matrix.system }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: history-${{ matrix.system }}-
      - run: .ci/nightly ${{ matrix.system }}
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: history
          key: history-${{ matrix.system }}-${{ github.run_id }}-${{ github.run_attempt }}
      # Exclude the symlinks to the latest runs, which would be uploaded as copies.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
          if-no-files-found: error
          retention-days: 30

  simulation:
    name: ${{ matrix.system }} in simulation, shard ${{ matrix.shard }}
    needs: registry
    runs-on: ubuntu-latest
    # A seed of pbft takes over half a CPU second.
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJSON(needs.registry.outputs.systems) }}
        shard: [1, 2, 3, 4, 5]
    env:
      SEEDS: 100000
      # Each night uses a new range of seeds.
      FIRST: ${{ github.run_number }}000000
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      - run: >-
          ./bin/harness explore --system ${{ matrix.system }} --nemesis all --seeds "$SEEDS" --seed "$FIRST"
          --shard ${{ matrix.shard }}/5 --keep-going
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: simulated-${{ matrix.system }}-${{ matrix.shard }}
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30

  stores:
    name: known results of ${{ matrix.store }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        store: [etcd, galera, nats, postgres, redis, redis-cluster, zookeeper]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      # Each night has new seeds. Faults that need root (power, disk, clock) are skipped; any other case that cannot start
      # fails the job.
      - run: npm run bench:stores -- --store ${{ matrix.store }} --seed ${{ github.run_number }}0
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports-${{ matrix.store }}
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30

  mongodb:
    name: known results of mongodb
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: npm ci
      - run: .ci/install-mongodb "$RUNNER_TEMP/mongodb"
      # Partitions of local processes need root.
      - run: >-
          sudo env "PATH=$PATH:$RUNNER_TEMP/mongodb/bin"
          npm run bench:stores -- --store mongodb --env local --seed ${{ github.run_number }}0
      - run: sudo chown -R "$USER" store
        if: always()
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports-mongodb
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30

  etcd:
    name: etcd in simulation, shard ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      HARNESS_ARTIFACT: reports-simulated-etcd-${{ matrix.shard }}
      SEEDS: 600
      # Each night uses a new range of seeds.
      FIRST: ${{ github.run_number }}000
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      # RUNLEVEL keeps the package from starting its service.
      - run: sudo apt-get update -qq && sudo env RUNLEVEL=1 apt-get install -y -qq etcd-server
      # Simulated servers run in user namespaces, which Ubuntu restricts by default.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./bin/harness doctor --system etcd
      - run: >-
          ./bin/harness explore --system etcd --nemesis all --seeds "$SEEDS" --seed "$FIRST"
          --shard ${{ matrix.shard }}/4 --keep-going
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30

  random:
    name: random tests with many cases
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run test:random

  extended:
    name: extended checks
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          # One check installs harness from a git URL, which needs the whole history.
          fetch-depth: 0
      # .ci/run installs MongoDB with micromamba.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      # Simulated servers run in user namespaces, which Ubuntu restricts by default.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # Needs root to install missing packages and to inject network faults.
      - run: sudo env "PATH=$PATH" .ci/run --extended

  merge:
    name: merge the simulation shards
    needs: simulation
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 15
    env:
      HARNESS_ARTIFACT: reports-simulation
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm ci
      - uses: actions/cache/restore@v6
        with:
          path: history
          key: history-simulation-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: history-simulation-
      - uses: actions/download-artifact@v8
        with:
          pattern: simulated-*
          path: shards
      - run: ./bin/harness merge shards/* --past-results history
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: history
          key: history-simulation-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30

# Tests the systems in containers under every nemesis, using the commands in the manual, and searches new seeds in
# simulation. The results are uploaded, so that a failure can be inspected later and reproduced with the command in its
# report. A private repository pays for its minutes, so there only the job `smoke` covers every system each night, and
# the longer jobs take turns; docs/guides/ci.md has the costs.
name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      samples:
        description: The sample sizes of the extended checks. With more, they take hours.
        type: choice
        options: [few, more]

permissions:
  contents: read

env:
  # The duration of each search in simulation.
  SEARCH_TIME: ${{ github.event.repository.visibility == 'public' && '1h' || '2m' }}
  # Each night uses a new range of seeds.
  FIRST_SEARCH_SEED: ${{ github.run_number }}000000

jobs:
  plan:
    name: choose the jobs
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    env:
      IS_FULL: ${{ github.event.repository.visibility == 'public' || github.event_name == 'workflow_dispatch' }}
    outputs:
      systems: ${{ steps.plan.outputs.systems }}
      stores: ${{ steps.plan.outputs.stores }}
      weekly: ${{ steps.plan.outputs.weekly }}
      full: ${{ steps.plan.outputs.full }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # A full run has every job. Other runs have one system, one store on every second night, and the weekly jobs on
      # every seventh night.
      - id: plan
        run: |
          ./bin/harness list --json | node -e '
            const { systems } = JSON.parse(fs.readFileSync(0, "utf8"));
            const [full, night] = [process.env.IS_FULL === "true", Number(process.env.GITHUB_RUN_NUMBER)];
            const choose = (wanted, interval) => {
              const names = systems.filter(({ kind, name }) => kind === wanted && name !== "mongodb").map(({ name }) => name);
              if (full) return names;
              return night % interval === 0 ? [names[(night / interval) % names.length]] : [];
            };
            const plan = { systems: choose("protocol", 1), stores: choose("store", 2), weekly: full || night % 7 === 0, full };
            for (const [name, value] of Object.entries(plan)) console.log(name + "=" + JSON.stringify(value));
          ' >>"$GITHUB_OUTPUT"

  smoke:
    name: four systems in containers, and all in simulation
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      HARNESS_ARTIFACT: reports-smoke
      TIME_LIMIT: '20'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: >-
          ./bin/harness matrix --env docker --system raft,quorum,two-phase-commit,craq --nemesis partition,kill,clock
          --time-limit "$TIME_LIMIT" --fail-on-skip
      # The default matrix has every reference system in the registry, under each fault that its claims allow. The seed
      # is fixed, because a single new seed may be inconclusive by chance. The job `systems` searches new seeds.
      - if: ${{ !cancelled() }}
        run: ./bin/harness matrix --env sim --seeds 1 --seed 1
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

  systems:
    name: ${{ matrix.system }} in containers and in simulation
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJSON(needs.plan.outputs.systems) }}
    env:
      # The job summary points to this artifact for the reports.
      HARNESS_ARTIFACT: reports-${{ matrix.system }}
      HISTORY: history
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Restore the results of earlier nights for comparison.
      - uses: actions/cache/restore@v6
        with:
          path: history
          key: history-${{ matrix.system }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: history-${{ matrix.system }}-
      - run: .ci/nightly ${{ matrix.system }}
      - if: ${{ !cancelled() }}
        run: >-
          ./bin/harness explore --system ${{ matrix.system }} --nemesis all --for "$SEARCH_TIME"
          --seed "$FIRST_SEARCH_SEED" --keep-going --past-results "$HISTORY"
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

  stores:
    name: known results of ${{ matrix.store }}
    needs: plan
    if: needs.plan.outputs.stores != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        store: ${{ fromJSON(needs.plan.outputs.stores) }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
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
    needs: plan
    if: needs.plan.outputs.weekly == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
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
    name: etcd in simulation
    needs: plan
    if: needs.plan.outputs.weekly == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 160
    env:
      HARNESS_ARTIFACT: reports-simulated-etcd
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: sudo .ci/install-packages etcd-server
      # Simulated servers run in user namespaces, which Ubuntu restricts by default.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./bin/harness doctor --system etcd
      - run: >-
          ./bin/harness explore --system etcd --nemesis all --for "$SEARCH_TIME" --seed "$FIRST_SEARCH_SEED" --keep-going
          --failures .ci/failures/etcd-3.4.23
      # The known bug in transactions has most symptoms that the workload commands can show, so also search without them.
      - if: ${{ !cancelled() }}
        run: >-
          ./bin/harness explore --system etcd --workload commands --set avoid=kv/txn --for 10m --seed "$FIRST_SEARCH_SEED"
          --keep-going
      # The known stale read hides every other one, so also search a version that does not have it.
      - if: ${{ !cancelled() }}
        run: |
          micromamba create --quiet --yes --prefix "$RUNNER_TEMP/etcd" --override-channels --channel conda-forge etcd=3.4.16
          PATH=$RUNNER_TEMP/etcd/bin:$PATH ./bin/harness explore --system etcd --nemesis all --for "$SEARCH_TIME" \
            --seed "$FIRST_SEARCH_SEED" --keep-going --failures .ci/failures/etcd-3.4.16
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
    needs: plan
    if: needs.plan.outputs.full == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run test:random

  extended:
    name: extended checks
    needs: plan
    if: needs.plan.outputs.weekly == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ needs.plan.outputs.full == 'true' && 300 || 120 }}
    env:
      SAMPLES: ${{ inputs.samples || (needs.plan.outputs.full == 'true' && 'more' || 'few') }}
    steps:
      - uses: actions/checkout@v7
      # .ci/run installs MongoDB with micromamba.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Simulated servers run in user namespaces, which Ubuntu restricts by default.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # Needs root to install missing packages and to inject network faults.
      - run: sudo env "PATH=$PATH" "SAMPLES=$SAMPLES" .ci/run --extended

  release:
    name: checks before a release
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          # One check installs harness from a git URL, which needs the whole history.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # The lane "kubernetes" has a job of its own, because its usual cluster needs cgroup v1, which the runners lack. The
      # lane "runner" imitates these runners, so it is not needed on them.
      - run: sudo env "PATH=$PATH" .ci/run --release machine bugs setups

  kubernetes:
    name: Kubernetes tests on kind
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      # kind adds its prefix to the name of the cluster.
      HARNESS_TEST_CONTEXT: kind-harness
      KIND_CLUSTER_NAME: harness
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # The four machines share the host's inotify limits, and Ubuntu's defaults can be too low for them.
      - run: sudo sysctl fs.inotify.max_user_instances=512 fs.inotify.max_user_watches=524288
      - name: Install the tools
        run: |
          sudo env "PATH=$PATH" .ci/install-kubernetes "$RUNNER_TEMP/tools"
          micromamba create --quiet --yes --prefix "$RUNNER_TEMP/kind" --override-channels --channel conda-forge kubernetes-kind=0.31
          printf '%s\n' "$RUNNER_TEMP"/{tools,kind}/bin >>"$GITHUB_PATH"
      - name: Build the images
        run: |
          npm ci
          npm pack --pack-destination "$RUNNER_TEMP"
          sudo env "PATH=$PATH" tests/kubernetes/cluster/images.sh "$RUNNER_TEMP/images" "$RUNNER_TEMP"/harness-ts-*.tgz
      - name: Start the cluster
        run: |
          kind create cluster --name "$KIND_CLUSTER_NAME" --config tests/kubernetes/cluster/kind.yaml --wait 5m
          kubectl --context "$HARNESS_TEST_CONTEXT" wait nodes --all --for condition=Ready --timeout 5m
          for image in "$RUNNER_TEMP"/images/*.tar; do kind load image-archive "$image" --name "$KIND_CLUSTER_NAME"; done
      - run: .ci/run --release kubernetes
      - run: kind export logs "$RUNNER_TEMP/logs" --name "$KIND_CLUSTER_NAME"
        if: failure()
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-kubernetes
          path: ${{ runner.temp }}/logs
          retention-days: 30

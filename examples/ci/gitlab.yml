# Tests your store in scheduled pipelines, and replays its known failures for each push. The results appear in
# the pipeline's Tests tab. Copy these jobs to .gitlab-ci.yml in the repository of your store.
# The jobs build the Compose file or Dockerfile that harness.config.mjs names; "npx harness init" drafts that file.
# Docker-in-Docker and the simulation need a privileged runner, like GitLab.com's Linux runners.
# For your own runner, set privileged = true and add "/certs/client" to volumes, under [runners.docker].
.harness:
  # Debian releases before trixie have only Compose 1.
  image: node:26-trixie
  services:
    - docker:29-dind
  variables:
    # List the faults that your store supports. The nightly job fails if one of them cannot be injected.
    FAULTS: partition,kill,pause
    # The length of the search in simulation, and of each run in containers.
    SEARCH_TIME: 10m
    TIME_LIMIT: 30s
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: '1'
    DOCKER_CERT_PATH: /certs/client
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends docker-cli docker-buildx docker-compose
    - npm ci
    # To simulate an image, harness needs a temporary folder outside the container's overlay file system.
    - export TMPDIR="$CI_BUILDS_DIR/harness-tmp" && mkdir -p "$TMPDIR"
  artifacts:
    when: always
    paths:
      - store
    # The nodes' data folders may contain secrets.
    exclude:
      - store/**/nodes/*/data/**/*
    reports:
      junit: store/junit-*.xml
    expire_in: 30 days

harness-replay:
  extends: .harness
  # This job joins your branch pipelines. If your other jobs run in merge request pipelines, replace "push" with
  # "merge_request_event". Otherwise do not: GitLab would create a second pipeline with just this job, and would let
  # that pipeline decide whether a change can be merged.
  rules:
    - if: $CI_PIPELINE_SOURCE == "push"
  timeout: 30 minutes
  script:
    # "npx harness keep" creates the folder. Until then, there is nothing to replay.
    - |
      if [ -n "$(find failures -name '*.json' 2>/dev/null)" ]; then
        npx --no -- harness replay failures --keep-data never --reporter junit=store/junit-replay.xml
      fi

harness-nightly:
  extends: .harness
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  timeout: 90 minutes
  script:
    # Each command also runs after a failed one, so that one bug does not hide another.
    - status=0
    # Without --seed, each night searches new seeds.
    - >-
      npx --no -- harness explore --nemesis "$FAULTS" --for "$SEARCH_TIME"
      --keep-data never --failures failures --past-results harness-history
      --reporter junit=store/junit-explore.xml || status=$?
    - >-
      npx --no -- harness matrix --env docker --nemesis "$FAULTS" --fail-on-skip --time-limit "$TIME_LIMIT"
      --keep-data never --failures failures --past-results harness-history
      --reporter junit=store/junit-matrix.xml || status=$?
    - |
      if [ -n "$(find failures -name '*.json' 2>/dev/null)" ]; then
        npx --no -- harness replay failures --keep-data never --past-results harness-history --reporter junit=store/junit-replay.xml || status=$?
      fi
    - exit "$status"
  # Keep the results of earlier nights for comparison.
  cache:
    key: harness-history
    paths:
      - harness-history
    when: always

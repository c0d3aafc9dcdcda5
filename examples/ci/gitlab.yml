# Builds and tests your store in scheduled pipelines, and shows the results in the pipeline's Tests tab.
# Copy this job to .gitlab-ci.yml in the repository of your store.
# The job builds the Compose file or Dockerfile that harness.config.mjs names; "npx harness init" drafts that file.
# Docker-in-Docker needs a privileged runner, like GitLab.com's Linux runners.
# For your own runner, set privileged = true and add "/certs/client" to volumes, under [runners.docker].
harness:
  # Debian releases before trixie have only Compose 1.
  image: node:24-trixie
  services:
    - docker:28-dind
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: '1'
    DOCKER_CERT_PATH: /certs/client
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  timeout: 90 minutes
  script:
    - apt-get update
    - apt-get install -y --no-install-recommends docker-cli docker-buildx docker-compose
    - npm ci
    # List the faults that your store supports. The job fails if one of them cannot be injected.
    # Remove --keep-data to upload the data files of failed runs too, which can take hundreds of MB each.
    - >-
      npx harness matrix --env docker --nemesis partition,kill,pause --fail-on-skip
      --time-limit 30 --keep-data never --past-results harness-history --reporter junit
  # Keep the results of earlier nights for comparison.
  cache:
    key: harness-history
    paths:
      - harness-history
    when: always
  artifacts:
    when: always
    paths:
      - store
    reports:
      junit: store/junit.xml
    expire_in: 30 days

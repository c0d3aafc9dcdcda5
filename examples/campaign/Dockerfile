# The image for the pods of kubernetes.yaml. Copy this file into your project, which has harness in its package.json, as
# Dockerfile.harness. Copy build-image.sh too, and run:
#   npx harness export store.tar --compose compose.yaml --client ./client.mjs
#   sh build-image.sh registry.example.com/harness
# The image contains the export, and so any secrets of your store. Keep it in a private registry.

# Use the version of Node with which you will replay failures, because the clients' steps depend on it.
FROM node:26-bookworm-slim
# harness compiles the simulation's supervisor when a pod starts.
RUN apt-get update && apt-get install --yes --no-install-recommends gcc libc6-dev && rm -rf /var/lib/apt/lists/*
USER node
COPY --chown=node:node . /project
WORKDIR /project
RUN npm ci
ENV PATH=/project/node_modules/.bin:$PATH

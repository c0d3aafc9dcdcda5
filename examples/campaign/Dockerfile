# The image for the pods: npm pack && docker build -t registry.example.com/harness -f examples/campaign/Dockerfile .
# Node 24 respects the container's CPU limit when it counts cores.
FROM node:24-bookworm-slim
COPY harness-ts-*.tgz /tmp/
RUN npm install --global /tmp/harness-ts-*.tgz

services:
  primary:
    build: &build
      context: .
      args: [NODE_IMAGE]
    ports: ['8080:8080']
    volumes: ['data:/var/lib/kv']

  proxy:
    build: *build
    environment:
      PRIMARY: http://primary:8080
      CACHE: ${CACHE:-off}
    deploy:
      replicas: 2
    depends_on: [primary]

volumes:
  data:

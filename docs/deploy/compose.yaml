# Runs a cluster on one machine. The instances find each other through DNS. See docs/deploying.md in the Submarine
# Cluster project.
#
# Warning: "docker compose down" loses all data of the cluster.
#
# To create the shared secret and start the cluster, run:
#   echo "WORKBENCH_SECRET=$(openssl rand -base64 32)" > .env
#   docker compose up -d
services:
  workbench:
    image: submarine-workbench
    command:
      # The service name resolves to all running containers. Do not enable submarine.cluster.ephemeral, because a
      # stopped container disappears from DNS although it may return with the most recent data.
      - --submarine.server.addr=dns:workbench
      # How long a server that is shutting down waits for another instance to replace it. This restores Spring Boot's
      # default, because the sample application configures a shorter timeout.
      - --spring.lifecycle.timeout-per-shutdown-phase=30s
    environment:
      SUBMARINE_CLUSTER_SECURITY_SECRET: ${WORKBENCH_SECRET:?put a long random secret into the file .env}
    deploy:
      # You can run any number of instances except zero. Up to three instances become servers, which store the data. You
      # need three servers to tolerate the failure of one.
      replicas: 3
      resources:
        limits: {memory: 1g}
    volumes:
      # An anonymous volume gives each container its own data directory, and Compose keeps the volume when it replaces
      # the container. Do not use a named volume, because all containers would share it.
      - /data
    ports:
      # Publishes each container on a free host port, which "docker compose ps" shows. The port is bound to the loopback
      # interface, because anyone who can open the sample application can run programs in the container.
      - "127.0.0.1::8080"
    restart: unless-stopped
    stop_grace_period: 60s

# Runs a cluster in database mode on one machine. PostgreSQL stores the cluster's data. See docs/database.md in the
# Submarine Cluster project.
#
# The entries survive "docker compose down", but "docker compose down --volumes" deletes all data.
#
# To create the database password and start the cluster, run:
#   echo "DATABASE_PASSWORD=$(openssl rand -hex 32)" > .env
#   docker compose up -d
#
# To find a token for the login page, run:
#   docker compose logs workbench | grep "To log in"
services:
  workbench:
    image: submarine-workbench
    command:
      - --submarine.server.addr=database:workbench
    environment:
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/workbench
      SPRING_DATASOURCE_USERNAME: workbench
      SPRING_DATASOURCE_PASSWORD: ${DATABASE_PASSWORD:?put a long random password into the file .env}
    # Compose starts the database first and stops it last, so that the instances can finish their jobs.
    depends_on:
      database: {condition: service_healthy}
    deploy:
      # You can run any number of instances, including zero.
      replicas: 3
      resources:
        limits: {memory: 1g}
    ports:
      # Publishes each container on a free host port, which "docker compose ps" shows. The port is bound to the loopback
      # interface, because plain HTTP does not protect the login token.
      - "127.0.0.1::8080"
    restart: unless-stopped
    # Docker's default of ten seconds can interrupt requests and jobs.
    stop_grace_period: 30s
  database:
    image: postgres:17
    environment:
      POSTGRES_DB: workbench
      POSTGRES_USER: workbench
      POSTGRES_PASSWORD: ${DATABASE_PASSWORD:?put a long random password into the file .env}
    healthcheck:
      # Uses TCP, because the temporary server that initializes the database already responds on the Unix socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=workbench]
      interval: 2s
      retries: 30
    volumes:
      - database:/var/lib/postgresql/data
    restart: unless-stopped
volumes:
  database:

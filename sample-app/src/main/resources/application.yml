spring:
  application:
    name: submarine-workbench
  profiles:
    # Without an explicit profile, "java -jar sample-app.jar" starts a server.
    default: server
  mvc:
    async:
      # Ensures that every REST call gets a response within 10 seconds, even if the cluster is unavailable.
      request-timeout: 8s
    formcontent:
      filter:
        # Request bodies are always read as JSON, even if the content type declares form data.
        enabled: false
  web:
    resources:
      cache:
        # Disables browser caching, so that a page never mixes files from different versions of the application.
        use-last-modified: false
        cachecontrol:
          no-store: true
  datasource:
    hikari:
      # Only the cluster uses the database, and it has separate connections.
      minimum-idle: 0
  lifecycle:
    timeout-per-shutdown-phase: 10s

server:
  # Listens on loopback only, because notes can run arbitrary code and plain HTTP does not protect the token.
  address: 127.0.0.1
  tomcat:
    # Makes Tomcat read and discard an oversized request body, so that the HTTP client receives the error response
    # instead of a connection reset.
    max-swallow-size: 64MB

submarine:
  cluster:
    operation-timeout: 5s
    local-state:
      # These scheduled methods are meant to run on every server, and the sample stores nothing in HTTP sessions.
      ignore: scheduled:serverListeners.checkRuns, scheduled:tokens.share, http-sessions

sample:
  # With "none", everyone who can reach the HTTP port can run programs.
  login: token
  # Additional origins whose pages may call this server, such as https://notes.example. Set this if users reach the
  # sample through a reverse proxy.
  allowed-origins:
  interpreter:
    logs: ${submarine.cluster.data-dir:${user.home}/.submarine-cluster}/interpreters
  trash:
    keep: 30d
    check-interval: 1h

management:
  health:
    db:
      # In database mode, the cluster's health indicator reports database failures without waiting for a connection.
      enabled: false
  endpoints:
    web:
      exposure:
        # To enable backups, also set --management.endpoint.clusterbackup.access=read-only
        include: health, info, prometheus, cluster, clusterbackup
  endpoint:
    cluster:
      # The sample's own access rules protect the endpoint.
      require-login: false
    health:
      show-details: always
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, submarineCluster
          show-details: always

---
# On Kubernetes, the readiness probe decides whether a pod receives requests, so it must not fail when the database
# or the quorum is lost. The readiness state alone is enough there, because it waits until the instance has joined the
# cluster.
spring:
  config:
    activate:
      on-cloud-platform: kubernetes

management:
  endpoint:
    health:
      group:
        readiness:
          include: readinessState

---
spring:
  config:
    activate:
      on-profile: server

submarine:
  cluster:
    role: server

---
spring:
  config:
    activate:
      on-profile: interpreter
  web:
    resources:
      # Only servers serve the web pages.
      add-mappings: false

server:
  port: 0

submarine:
  cluster:
    role: client
    events:
      # Lets a server stop this interpreter by sending it a shutdown event.
      allow-shutdown: true

---
# Disables Spring Security unless the "secured" profile is active. The access rules for that profile are in
# io.submarine.sample.access.
spring:
  config:
    activate:
      on-profile: "!secured"
  autoconfigure:
    exclude:
      - org.springframework.boot.security.autoconfigure.SecurityAutoConfiguration
      - org.springframework.boot.security.autoconfigure.UserDetailsServiceAutoConfiguration
      - org.springframework.boot.security.autoconfigure.actuate.web.servlet.ManagementWebSecurityAutoConfiguration
      - org.springframework.boot.security.autoconfigure.web.servlet.SecurityFilterAutoConfiguration
      - org.springframework.boot.security.autoconfigure.web.servlet.ServletWebSecurityAutoConfiguration

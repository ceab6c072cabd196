spring:
  application:
    name: submarine-workbench
  profiles:
    # What runs without a choice: java -jar sample-app.jar
    default: server
  mvc:
    async:
      # Every call is answered within 10 s, whatever happens.
      request-timeout: 8s
    formcontent:
      filter:
        # Bodies are JSON, whatever content type a client claims.
        enabled: false
  web:
    resources:
      cache:
        # Files of a page fit each other: none is taken from an earlier version.
        use-last-modified: false
        cachecontrol:
          no-store: true
  lifecycle:
    timeout-per-shutdown-phase: 10s

server:
  # Notes run any program: --server.address=0.0.0.0 opens them to the network.
  address: 127.0.0.1
  tomcat:
    # A body too large is read to its end, so that the client sees the answer.
    max-swallow-size: 64MB

submarine:
  cluster:
    operation-timeout: 5s
    metadata:
      # All 100 paragraphs of a note are replaced by others as one.
      max-transaction-operations: 256

sample:
  # Where else its pages may come from, as in https://notes.example: under the name that a proxy has, for example.
  allowed-origins:
  interpreter:
    logs: ${submarine.cluster.data-dir:${user.home}/.submarine-cluster}/interpreters
  trash:
    keep: 30d
    check-interval: 1h

management:
  endpoints:
    web:
      exposure:
        # Backups also need --management.endpoint.clusterbackup.access=read-only
        include: health, info, prometheus, cluster, clusterbackup
  endpoint:
    health:
      show-details: always
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, submarineCluster
          show-details: always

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
      # The pages are the servers'.
      add-mappings: false

server:
  port: 0

submarine:
  cluster:
    role: client
    events:
      # A server stops an interpreter by an event.
      allow-shutdown: true

---
# Who may do what is a matter of the profile "secured"; see io.submarine.sample.access.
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

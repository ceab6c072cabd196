spring:
  application.name: benchmark
  main.banner-mode: off
  data.redis.host: 127.0.0.1
  datasource.hikari:
    maximum-pool-size: 32
    minimum-idle: 2
  session.jdbc.initialize-schema: always
server:
  address: 127.0.0.1
  port: 0
  tomcat.max-keep-alive-requests: -1
management.endpoints.web.exposure.include: health, prometheus, cluster
# This indicator would query the database, which the baseline does not have.
management.health.db.enabled: false
submarine.cluster:
  # The peers do not use TLS either.
  security.mode: none
  caches: orders
benchmark:
  redis: org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration
  jdbc: org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration
  jdbc-sessions: org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration
---
spring.config.activate.on-profile: redis | sql | local
submarine.cluster.enabled: false
---
spring.config.activate.on-profile: server | client | local
spring.autoconfigure.exclude: ${benchmark.redis}, ${benchmark.jdbc}
---
spring.config.activate.on-profile: database
spring.autoconfigure.exclude: ${benchmark.redis}, ${benchmark.jdbc-sessions}
---
spring.config.activate.on-profile: sql
spring.autoconfigure.exclude: ${benchmark.redis}
---
spring.config.activate.on-profile: redis
spring.autoconfigure.exclude: ${benchmark.jdbc}

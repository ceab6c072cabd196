spring.application.name: shop
spring.sql.init.mode: always

# The example has a well-known password, so it accepts HTTP requests only from this machine.
spring.security.user.name: alice
spring.security.user.password: password
server.address: 127.0.0.1

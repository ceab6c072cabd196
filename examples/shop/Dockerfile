# Builds the image of the shop. First make the changes that docs/getting-started.md describes, and build the jar.
FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 shop
COPY target/shop.jar /opt/shop.jar
USER 10001
# Warning: the container accepts HTTP requests from the network, and the shop has a well-known password. Set another
# password in the environment variable SPRING_SECURITY_USER_PASSWORD, as kubernetes.yml does.
#
# Starts Java without a shell, so that the JVM receives SIGTERM and shuts down gracefully.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-jar", "/opt/shop.jar", "--server.address=0.0.0.0"]

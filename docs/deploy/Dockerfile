# Builds the image of the Submarine Cluster sample application. Build the project first, and then run the following
# command in its root directory:
#   docker build -f docs/deploy/Dockerfile -t submarine-workbench sample-app/target
#
# The sample needs a JDK, because it runs Java paragraphs with JShell. The library itself needs only a JRE. To run Python
# paragraphs as well, install python3 in the image.
FROM eclipse-temurin:21-jdk
RUN useradd --system --uid 10001 workbench && install -d -o workbench /data
COPY sample-app.jar /opt/sample-app.jar
USER 10001
VOLUME /data
# Port 8080 serves the web pages and Actuator. Port 6060 is the cluster port, which only a server list uses.
# Warning: anyone who can open the sample application can run programs in the container. Either publish port 8080 only
# on the loopback interface (docker run -p 127.0.0.1:8080:8080), or activate the Spring profile "secured" and set its
# passwords.
EXPOSE 8080 6060
# Starts Java without a shell, so that the JVM receives SIGTERM and shuts down gracefully.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-jar", "/opt/sample-app.jar", "--submarine.cluster.data-dir=/data", "--server.address=0.0.0.0"]

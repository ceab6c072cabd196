# Builds the image of the Submarine Cluster sample application. Build the project first, and then run the following
# command in its root directory:
#   docker build -f docs/deploy/Dockerfile -t submarine-workbench sample-app/target
#
# The sample needs a JDK, because it runs Java paragraphs with JShell. The library itself needs only a JRE. To run Python
# paragraphs as well, install python3 in the image.
FROM eclipse-temurin:25-jdk
# Without a configured secret, a single instance generates one in the home directory.
RUN useradd --system --create-home --uid 10001 workbench && install -d -o workbench /data
COPY sample-app.jar /opt/sample-app.jar
USER 10001
VOLUME /data
# Port 8080 serves the web pages and Actuator. Port 6060 is the cluster port, which only a server list uses.
# Everything except the health endpoint requires a token, because the sample runs programs in the container. The log
# shows the token in a line that starts with "To log in". To choose the token yourself, set SAMPLE_TOKEN.
EXPOSE 8080 6060
# Starts Java without a shell, so that the JVM receives SIGTERM and shuts down gracefully.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-jar", "/opt/sample-app.jar", "--submarine.cluster.data-dir=/data", "--server.address=0.0.0.0"]

# Runs a cluster as an ordinary Deployment in database mode, in which the application's database stores the cluster's
# data. See docs/database.md in the Submarine Cluster project.
#
# The cluster needs only submarine.server.addr and a data source, because the instances never connect to each other.
#
# To store the connection settings of your PostgreSQL database and start the cluster, run:
#   kubectl create secret generic workbench-database --from-literal=url=jdbc:postgresql://HOST/DATABASE \
#     --from-literal=username=USER --from-literal=password=PASSWORD
#   kubectl apply -f deployment-database.yml
apiVersion: v1
kind: Service
metadata:
  # Only for HTTP requests to the application.
  name: workbench-web
spec:
  selector: {web: workbench}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: workbench
spec:
  # You can run any number of instances, including zero.
  replicas: 3
  selector:
    matchLabels: {app: workbench}
  template:
    metadata:
      labels: {app: workbench, web: workbench}
    spec:
      # The default of 30 seconds, plus the preStop delay.
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: workbench
          image: submarine-workbench
          args:
            # If developers also run the application against this database, set submarine.cluster.environment here, so
            # that their instances cannot join this cluster.
            - --submarine.server.addr=database:workbench
            # Only for the sample application: the URL under which browsers open it. The log of each pod contains a
            # token for the login page. Anyone who has a token can run programs and read the database password.
            - --sample.allowed-origins=http://workbench-web
          env:
            - name: SPRING_DATASOURCE_URL
              valueFrom:
                secretKeyRef: {name: workbench-database, key: url}
            - name: SPRING_DATASOURCE_USERNAME
              valueFrom:
                secretKeyRef: {name: workbench-database, key: username}
            - name: SPRING_DATASOURCE_PASSWORD
              valueFrom:
                secretKeyRef: {name: workbench-database, key: password}
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # Keeps a terminating pod available until all proxies have stopped sending requests to it. Without this delay,
          # any web application can lose requests in a rollout. The sleep action requires Kubernetes 1.30 or newer.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          # Optional. As for any web application, the probe keeps old pods running until new pods can serve requests.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5

# Runs additional instances of the application as clients of the servers in kubernetes.yml. Clients store no data, so
# you can scale this Deployment freely. See docs/server-list.md in the Submarine Cluster project.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: workbench-client
spec:
  replicas: 2
  selector:
    matchLabels: {app: workbench-client}
  template:
    metadata:
      # Do not use the servers' label "app: workbench" here. The PodDisruptionBudget of the servers must not count
      # clients.
      labels: {app: workbench-client, web: workbench}
    spec:
      # Covers the preStop delay (10 seconds), plus up to 30 seconds each for running requests and scheduled jobs.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: workbench
          image: submarine-workbench
          args:
            - --submarine.server.addr=workbench-0.workbench:6060,workbench-1.workbench:6060,workbench-2.workbench:6060
            - --submarine.cluster.role=client
            - --sample.allowed-origins=http://workbench-web
            - --submarine.cluster.security.secret-file=/etc/workbench-cluster/secret
            # The address that this pod publishes in the cluster's member directory, so that other instances can reach
            # it.
            - --submarine.cluster.member.host=$(POD_IP)
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # A replaced server pod has a new IP address. By default, the JVM would cache the old address for 30
            # seconds.
            - {name: JDK_JAVA_OPTIONS, value: -Dsun.net.inetaddr.ttl=5}
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          lifecycle:
            # Keeps a terminating pod available until all proxies have stopped sending requests to it.
            preStop:
              sleep: {seconds: 10}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
          volumeMounts:
            - {name: secret, mountPath: /etc/workbench-cluster, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: workbench-cluster, defaultMode: 0440}

# Runs three servers as a StatefulSet. Each server has a stable host name and a persistent volume, so the data survives
# the deletion of all pods. If your application has a database, deployment-database.yml is simpler. See
# docs/server-list.md in the Submarine Cluster project.
#
# To create the shared secret and start the cluster, run:
#   kubectl create secret generic workbench-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f kubernetes.yml
apiVersion: v1
kind: Service
metadata:
  name: workbench
spec:
  clusterIP: None
  # The servers must find each other before they are ready, because a server becomes ready only after it has joined
  # the cluster.
  publishNotReadyAddresses: true
  selector: {app: workbench}
  ports:
    - {name: cluster, port: 6060}
---
apiVersion: v1
kind: Service
metadata:
  name: workbench-web
spec:
  # Routes HTTP requests to the servers and to the clients in kubernetes-clients.yml.
  selector: {web: workbench}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: workbench
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: workbench}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: workbench
spec:
  serviceName: workbench
  # To add servers, increase this number and extend submarine.server.addr in the same update. To remove servers, first
  # apply the shorter server list, and reduce this number in a second update. Never use an autoscaler.
  replicas: 3
  # Starts all pods at the same time. By default, Kubernetes would wait for the first pod to become ready, which cannot
  # happen without the other servers.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: workbench}
  template:
    metadata:
      labels: {app: workbench, web: workbench}
    spec:
      # Covers the preStop delay (10 seconds), plus up to 30 seconds each for running requests and scheduled jobs.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: workbench}
      containers:
        - name: workbench
          image: submarine-workbench
          args:
            - --submarine.server.addr=workbench-0.workbench:6060,workbench-1.workbench:6060,workbench-2.workbench:6060
            - --submarine.cluster.self=$(POD_NAME).workbench:6060
            # A pod that is not in the server list runs as a client instead of failing to start.
            - --submarine.cluster.role=auto
            # Only for the sample application: the URL under which browsers open it. The log of each pod contains a
            # token for the login page.
            - --sample.allowed-origins=http://workbench-web
            - --submarine.cluster.bind-address=0.0.0.0
            - --submarine.cluster.security.secret-file=/etc/workbench-cluster/secret
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # A replaced server pod has a new IP address. By default, the JVM would cache the old address for 30
            # seconds.
            - {name: JDK_JAVA_OPTIONS, value: -Dsun.net.inetaddr.ttl=5}
          ports:
            - {name: http, containerPort: 8080}
            - {name: cluster, containerPort: 6060}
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
          # A server becomes ready only after it has joined the cluster, so a rolling update waits for each restarted
          # server. The pod stays ready if the quorum is lost later.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /etc/workbench-cluster, readOnly: true}
      volumes:
        - name: secret
          secret: {secretName: workbench-cluster, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi

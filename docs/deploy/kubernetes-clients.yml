# Any number of further instances, as clients of the servers in kubernetes.yml: see ../kubernetes.md.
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
      # Not the servers' label: their disruption budget must not count these pods.
      labels: {app: workbench-client, web: workbench}
    spec:
      # The pause before the stop, then 30 s each for requests and jobs.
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
            # An instance that cannot reach the cluster gets no requests.
            - --management.endpoint.health.group.readiness.include=readinessState,submarineCluster
            # Where other members reach this pod.
            - --submarine.cluster.member.host=$(POD_IP)
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # A replaced pod has a new address. By default, JVMs cache the old one for half a minute.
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
            # A stopping pod still gets requests until all proxies have removed its address.
            preStop:
              sleep: {seconds: 10}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 60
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

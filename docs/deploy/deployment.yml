# Equal instances without stable names or lasting disks: see ../deploying.md. The entries end when all pods do.
#   kubectl create secret generic workbench-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f deployment.yml
apiVersion: v1
kind: Service
metadata:
  name: workbench-cluster
spec:
  # The name must list every instance that runs, also one that is starting, stopping or cut off.
  clusterIP: None
  publishNotReadyAddresses: true
  # A label that only instances have. Every pod that has it is waited for when a cluster begins.
  selector: {cluster: workbench}
  ports:
    - {name: cluster, port: 6060}
---
apiVersion: v1
kind: Service
metadata:
  name: workbench-web
spec:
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
kind: Deployment
metadata:
  name: workbench
spec:
  # Any number but 0. Three of them vote.
  replicas: 3
  # An old pod stops only when a new one is ready. Never Recreate, which ends all disks at once.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels: {app: workbench}
  template:
    metadata:
      labels: {app: workbench, cluster: workbench, web: workbench}
    spec:
      # The pause before the stop, and the time in which a replacement must start and copy the data.
      terminationGracePeriodSeconds: 120
      # By default, the pod of a dead node is replaced five minutes later than this.
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      # The pods of each release go to different nodes. Only a preference: a replacement must never stay Pending.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: workbench}
          matchLabelKeys: [pod-template-hash]
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: workbench
          image: submarine-workbench
          args:
            # With the namespace, so that a reused address never joins the pods of two applications.
            - --submarine.server.addr=dns:workbench-cluster.$(POD_NAMESPACE).svc
            # A pod that has left the name never returns with its disk.
            - --submarine.cluster.ephemeral=true
            # Longer than the DNS caches an answer, which may be about former pods with the same addresses.
            - --submarine.cluster.bootstrap-delay=40s
            # New voters are taken from different nodes.
            - --submarine.cluster.zone=$(NODE_NAME)
            - --submarine.cluster.security.secret-file=/etc/workbench-cluster/secret
            # A new pod is ready only when it has joined the cluster.
            - --management.endpoint.health.group.readiness.include=readinessState,submarineCluster
            # How long the last voter waits for its replacement. The rest of the grace period is for the copy.
            - --spring.lifecycle.timeout-per-shutdown-phase=75s
            # The address that browsers use. Everyone who can open it can run programs, unless there are users: see the
            # profile "secured" in docs/threat-model.md.
            - --sample.allowed-origins=http://workbench-web
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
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
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /etc/workbench-cluster, readOnly: true}
      volumes:
        # Outlasts a crash of the container, but not the pod.
        - name: data
          emptyDir: {}
        - name: secret
          secret: {secretName: workbench-cluster, defaultMode: 0440}

# Runs a cluster as a Deployment, without stable host names or persistent volumes. The instances find each other through
# DNS. See docs/deploying.md in the Submarine Cluster project.
#
# Warning: all data is lost if all pods stop before new pods have copied it. If the data must survive that, use the StatefulSet
# in kubernetes.yml.
#
# At shutdown, a pod hands its data to another pod. The JVM must therefore receive SIGTERM, so do not start it through a
# shell without "exec". The pod also needs its network until the JVM exits, so run the proxy of a service mesh as a
# native sidecar, or exclude the cluster port from the mesh.
#
# To create the shared secret and start the cluster, run:
#   kubectl create secret generic workbench-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f deployment.yml
apiVersion: v1
kind: Service
metadata:
  name: workbench-cluster
spec:
  # The DNS name of this headless Service must resolve to every running pod, including pods that are starting, stopping
  # or unreachable. Otherwise, two separate clusters can form.
  clusterIP: None
  publishNotReadyAddresses: true
  # Put this label only on the pods of this Deployment. The instances wait for a response from every selected pod before
  # they create or recover a cluster, so an unrelated pod would block them.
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
  # You can run any number of instances except zero. Up to three instances become servers, which store the data. You
  # need three servers to tolerate the failure of one.
  replicas: 3
  # Stops an old pod only after a new pod is ready. Never use the Recreate strategy, which deletes all pods at the same
  # time and therefore loses all data.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels: {app: workbench}
  template:
    metadata:
      labels: {app: workbench, cluster: workbench, web: workbench}
    spec:
      # Covers the preStop delay, the wait for a replacement pod, and the time to copy the data to that pod.
      terminationGracePeriodSeconds: 120
      # Evicts the pod from a failed node after 20 seconds instead of the default five minutes, so that it is replaced
      # sooner.
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      # Spreads the pods of each release over different nodes. This is only a preference, because a replacement pod must
      # never remain Pending while a terminating server waits for it.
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
            # Include the namespace in the name. Otherwise, a reused IP address could connect the clusters of two
            # namespaces, and one of them would lose its data.
            - --submarine.server.addr=dns:workbench-cluster.$(POD_NAMESPACE).svc
            # Makes the cluster prefer different nodes when it selects new servers.
            - --submarine.cluster.zone=$(NODE_NAME)
            - --submarine.cluster.security.secret-file=/etc/workbench-cluster/secret
            # How long the last server waits for a replacement before it exits. The rest of
            # terminationGracePeriodSeconds is available for copying the data.
            - --spring.lifecycle.timeout-per-shutdown-phase=75s
            # Only for the sample application: the URL under which browsers open it. Anyone who can open the sample can
            # run programs in the pod, unless you require a login with the Spring profile "secured" (see
            # docs/threat-model.md in the Submarine Cluster project).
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
          # A new pod becomes ready only after it has joined the cluster, and it stays ready if the quorum is lost later.
          # Without this probe, a rollout stops all old pods before a new pod has the data.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /etc/workbench-cluster, readOnly: true}
      volumes:
        # The data directory survives a restart of the container, but it is deleted together with the pod.
        - name: data
          emptyDir: {}
        - name: secret
          secret: {secretName: workbench-cluster, defaultMode: 0440}

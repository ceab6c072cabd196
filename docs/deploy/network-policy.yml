# Restricts the cluster port of the servers in kubernetes.yml to those servers and the clients in kubernetes-clients.yml.
# The policy takes effect only if the network plugin of your Kubernetes cluster enforces NetworkPolicies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: workbench
spec:
  podSelector:
    matchLabels: {app: workbench}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: 6060}
      from:
        - podSelector:
            matchLabels: {app: workbench}
        - podSelector:
            matchLabels: {app: workbench-client}
    # The policy blocks every port that it does not list, so also add a separate management port if you have one.
    - ports:
        - {port: 8080}

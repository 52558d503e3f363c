# Vaults accept connections from the vaults of every region, from approvers and edges by their labels, and from clients
# (intake, reviewers, recipients, operators, auditors) by a label on their namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vault
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: bailiwick
      app.kubernetes.io/component: vault
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: vault
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: approver
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: edge
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: operator
        - namespaceSelector:
            matchLabels:
              bailiwick.example/client: "true"
      ports:
        - {protocol: TCP, port: frames}
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: vault
      ports:
        - {protocol: TCP, port: 7411}
    # The bucket for backups. Replace this example with the addresses of your storage service.
    - to:
        - ipBlock: {cidr: 192.0.2.0/24}
      ports:
        - {protocol: TCP, port: 443}

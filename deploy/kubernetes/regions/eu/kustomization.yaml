# The vault nodes of the region eu, on its machines only. Each is a set of its own: a lost one goes, and another comes
# under a new number, while the others stay as they are.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: bailiwick
labels:
  - pairs:
      bailiwick.example/region: eu
    includeSelectors: false
    includeTemplates: true
resources:
  - ../../region
  - vault-1
  - vault-2
  - vault-3
images:
  - name: bailiwick
    newTag: 1.0.0
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - {op: replace, path: /spec/serviceName, value: vault-eu}
      - {op: add, path: /spec/selector/matchLabels/bailiwick.example~1region, value: eu}
      - {op: add, path: /spec/template/spec/nodeSelector, value: {topology.kubernetes.io/region: eu}}
  - target: {kind: StatefulSet}
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: vault}
      spec: {template: {spec: {volumes: [{name: backup-keys, secret: {secretName: backup-keys-eu}}]}}}
  # The disruption budget, the service and the network policy are this region's.
  - target: {kind: PodDisruptionBudget}
    patch: |-
      - {op: replace, path: /metadata/name, value: vault-eu}
      - {op: add, path: /spec/selector/matchLabels/bailiwick.example~1region, value: eu}
  - target: {kind: Service}
    patch: |-
      - {op: replace, path: /metadata/name, value: vault-eu}
      - {op: add, path: /spec/selector/bailiwick.example~1region, value: eu}
  - target: {kind: NetworkPolicy}
    patch: |-
      - {op: replace, path: /metadata/name, value: vault-eu}
      - {op: add, path: /spec/podSelector/matchLabels/bailiwick.example~1region, value: eu}

# Edges, beside the backend services that call them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: bailiwick
resources:
  - statefulset.yaml
  - service.yaml
  - disruption.yaml
  - network.yaml
images:
  - name: bailiwick
    newTag: 1.0.0
configMapGenerator:
  - name: edge-configuration
    files:
      - edge-0.toml
      - edge-1.toml

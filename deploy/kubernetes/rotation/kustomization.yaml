# New keys ahead of time, every day: `bailiwick key rotate` as an operator of its own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: bailiwick
resources:
  - cronjob.yaml
  - network.yaml
images:
  - name: bailiwick
    newTag: 1.0.0
configMapGenerator:
  - name: key-rotate-configuration
    files:
      - operator.toml

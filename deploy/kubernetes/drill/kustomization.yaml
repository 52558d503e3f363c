# An invented account from order to receipt, every week: `bailiwick operator drill`. Not part of cluster/: policy, register and
# trust files have to know the drill first, see docs/operators/drill.md.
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
  - name: drill-configuration
    files:
      - drill.toml
      - backend.toml
      - intake.toml
      - recipient.toml

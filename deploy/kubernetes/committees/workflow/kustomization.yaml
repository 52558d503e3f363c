# The committee workflow, in a namespace of its own organisation, best in a cluster of its own. Three members, two must act.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: bailiwick-workflow
labels:
  - pairs:
      bailiwick.example/committee: workflow
    includeSelectors: false
    includeTemplates: true
resources:
  - ../../namespace
  - workflow-1
  - workflow-2
  - workflow-3
  - disruption.yaml
  - network.yaml
images:
  - name: bailiwick
    newTag: 1.0.0
patches:
  - target: {kind: Namespace}
    patch: |-
      - {op: replace, path: /metadata/name, value: bailiwick-workflow}

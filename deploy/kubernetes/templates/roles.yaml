apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-bundle
data:
  organisation.bundle: {{ .Values.bundle | toJson }}
{{- range $role, $facts := include "roles" . | fromYaml }}
{{- $values := get $.Values $role }}
{{- $labels := include "labels" (list $ $role) }}
{{- if $values.names }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
data:
  {{ $role }}.toml: |
    bundle = "/var/lib/bailiwick/organisation.bundle"
    health = "0.0.0.0:{{ $facts.health }}"
    {{- $values.config | nindent 4 }}
---
# `maxUnavailable` counts from the existing sets, so it would allow an eviction while a lost member is being replaced.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
spec:
  minAvailable: {{ sub (len $values.names) 1 }}
  selector:
    matchLabels:
      {{- $labels | nindent 6 }}
---
# The pods can make and receive only these connections.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
spec:
  podSelector:
    matchLabels:
      {{- $labels | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: service}]
      from:
        {{- if eq $role "vault" }}
        - podSelector:
            matchLabels: {app.kubernetes.io/name: bailiwick}
        {{- end }}
        {{- range required (printf "%s.callers must name a network" $role) ($values.callers | default nil) }}
        - ipBlock: {cidr: {{ . | quote }}}
        {{- end }}
    - ports: [{port: health}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ $.Values.monitoringNamespace }}}
  egress:
    - ports: [{port: 7411}{{ if eq $role "vault" }}{{ range $values.destinationPorts | default (list 443) }}, {port: {{ . }}}{{ end }}{{ end }}]
      to:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: bailiwick, app.kubernetes.io/component: vault}
        {{- range $values.destinations }}
        - ipBlock: {cidr: {{ . | quote }}}
        {{- end }}
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
      to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: kube-system}
{{- end }}
{{- end }}

{{/* What differs between a vault and an edge, apart from the values. */}}
{{- define "roles" -}}
vault:
  port: 7411
  health: 7421
  ready: /readyz
edge:
  port: 7400
  health: 7401
  # A fault in one jurisdiction must not make all edges unready.
  ready: /readyz?partialok=true
{{- end }}

{{/* The labels of all pods of one role. Takes a list of the root context and the role. */}}
{{- define "labels" -}}
app.kubernetes.io/name: bailiwick
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* What the three containers of a pod have in common. Takes a list of the root context and the role. */}}
{{- define "container" -}}
{{- $values := (first .).Values -}}
image: {{ $values.image | quote }}
resources: {{ (get $values (last .)).resources | toJson }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: data, mountPath: /var/lib/bailiwick}
  - {name: config, mountPath: /etc/bailiwick, readOnly: true}
  # The bundle must lie beside the keys. A file that is mounted in this way changes only when the pod restarts.
  - {name: bundle, mountPath: /var/lib/bailiwick/organisation.bundle, subPath: organisation.bundle, readOnly: true}
{{- end }}

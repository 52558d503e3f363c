# Prometheus' jobs for this release's pods, and for the machines in `scrapeTargets`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-scrape-jobs
data:
  scrape-jobs.yml: |
    scrape_configs:
    {{- range $role, $_ := include "roles" . | fromYaml }}
      - job_name: bailiwick-{{ $.Release.Name }}-{{ $role }}
        scrape_interval: 5s
        kubernetes_sd_configs:
          - role: pod
            namespaces: {names: [{{ $.Release.Namespace | quote }}]}
            selectors:
              - role: pod
                label: app.kubernetes.io/name=bailiwick,app.kubernetes.io/instance={{ $.Release.Name }},app.kubernetes.io/component={{ $role }}
        relabel_configs:
          - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: health, action: keep}
          - {source_labels: [__meta_kubernetes_pod_label_bailiwick_member], target_label: instance}
    {{- end }}
    {{- range $job, $targets := .Values.scrapeTargets }}
    {{- if $targets }}
      - job_name: bailiwick-{{ $.Release.Name }}-{{ $job }}
        {{- if has $job (list "drill" "monitor") }}
        params: {"collect[]": [textfile]}
        {{- end }}
        static_configs:
          - targets: {{ $targets | toJson }}
    {{- end }}
    {{- end }}

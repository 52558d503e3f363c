{{- /* Each member is a StatefulSet of its own, because a lost vault's name is never used again, and a set cannot skip a number. */}}
{{- range $role, $facts := include "roles" . | fromYaml }}
{{- $values := get $.Values $role }}
{{- $labels := include "labels" (list $ $role) }}
{{- $container := include "container" (list $ $role) }}
{{- range $name := $values.names }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: 1
  # A rolling update would restart the pods of all sets at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels:
      bailiwick/member: {{ $name }}
  template:
    metadata:
      labels:
        bailiwick/member: {{ $name }}
        {{- $labels | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise every start would make the private keys readable by the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # Two pods on one machine would fail together, so a second one stays unscheduled instead.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- $labels | nindent 18 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- $labels | nindent 14 }}
      initContainers:
        # Makes the keys at the first start, and prints the public card.
        - name: card
          args:
            - node
            - init
            - {{ $role }}
            - {{ $name }}
            - --address={{ $name }}.{{ $.Values.domain }}
            {{- if eq $role "vault" }}
            - --region={{ $values.region }}
            {{- end }}
            - --dir=/var/lib/bailiwick
            - --out=-
          {{- $container | nindent 10 }}
        # Fails until the bundle names this member.
        - name: join
          args: [node, join, --dir=/var/lib/bailiwick, "--code={{ required "set code to your organisation's code" $.Values.code }}"]
          {{- $container | nindent 10 }}
      containers:
        - name: {{ $role }}
          args: [{{ $role }}, --config=/etc/bailiwick/{{ $role }}.toml]
          env:
            # Without this limit, glibc keeps 10 to 20 MB of freed memory for each thread.
            - {name: MALLOC_ARENA_MAX, value: "2"}
            {{- if eq $role "vault" }}
            # The image has no certificate authorities with which to check the bucket.
            - {name: SSL_CERT_FILE, value: /etc/bailiwick/authorities.pem}
            {{- end }}
          ports:
            - {name: service, containerPort: {{ $facts.port }}}
            - {name: health, containerPort: {{ $facts.health }}}
          # A slow disk's recovery may take minutes, and the liveness probe begins only afterwards.
          startupProbe:
            httpGet: {path: /livez, port: health}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: health}
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: {{ $facts.ready | quote }}, port: health}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          {{- if eq $role "edge" }}
          # The edge goes on serving the callers that do not yet know that it is going away.
          lifecycle:
            preStop:
              sleep: {seconds: 10}
          {{- end }}
          {{- $container | nindent 10 }}
      volumes:
        - name: bundle
          configMap: {name: {{ $.Release.Name }}-bundle}
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $.Release.Name }}-{{ $role }}}
              {{- if eq $role "vault" }}
              - secret: {name: {{ $.Values.backupSecret }}, optional: true}
              {{- end }}
  # The volume has the member's keys, and outlives the pod and the set.
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOncePod]
        {{- with $values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ $values.storage }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  annotations: {{ $.Values.serviceAnnotations | toJson }}
spec:
  type: LoadBalancer
  # This keeps the callers' addresses, which the network policy checks.
  externalTrafficPolicy: Local
  # Vaults can only become ready together, so they must reach each other before that.
  publishNotReadyAddresses: {{ eq $role "vault" }}
  selector:
    bailiwick/member: {{ $name }}
  ports:
    - {name: service, port: {{ $facts.port }}, targetPort: service}
{{- end }}
{{- end }}

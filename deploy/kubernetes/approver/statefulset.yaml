apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: approver
  labels: &labels
    app.kubernetes.io/name: bailiwick
    app.kubernetes.io/component: approver
spec:
  # An approver accepts no connections, so no Service has this name.
  serviceName: approver
  # Each approver is exactly one pod. A second pod with the same keys would occupy the same slot.
  replicas: 1
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # Two pods on one machine would fail together, so a second one stays unscheduled instead.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: bailiwick
                  app.kubernetes.io/component: approver
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: approver
      containers:
        - name: approver
          image: bailiwick
          args: [approver, --config, /etc/bailiwick/approver.toml]
          ports:
            - {name: health, containerPort: 7431}
          # A slow disk's recovery may take minutes; only then does the liveness probe begin.
          startupProbe:
            httpGet: {path: /livez, port: health}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: health}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {cpu: "2", memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: configuration
              mountPath: /etc/bailiwick
              readOnly: true
            - name: tls
              mountPath: /run/bailiwick/tls
              readOnly: true
            - name: authorities
              mountPath: /run/bailiwick/authorities
              readOnly: true
            - name: identity
              mountPath: /run/bailiwick/identity
              readOnly: true
            - name: trust
              mountPath: /run/bailiwick/trust
              readOnly: true
            - name: pseudonym-keys
              mountPath: /run/bailiwick/pseudonym-keys
              readOnly: true
            - name: data
              mountPath: /var/lib/bailiwick
      volumes:
        - name: configuration
          configMap:
            name: configuration
        # storage.pem, service.pem, workflow.pem, legal-review.pem: the four families' authority.pem.
        - name: authorities
          configMap:
            name: authorities
        # identity.key, made where the member's operator sits: bailiwick key generate identity. And wrapping.key, without
        # which a copy of the volume has no private key: openssl rand -hex 32.
        - name: identity
          secret:
            secretName: identity
            defaultMode: 0440
        # One for each jurisdiction, as the edges have them: FR.key, US.key.
        - name: pseudonym-keys
          secret:
            secretName: pseudonym-keys
            defaultMode: 0440
        # The member's own trust file and its own copies of the policies, by the paths that the trust file names.
        - name: trust
          configMap:
            name: trust
            items:
              - {key: trust.toml, path: trust.toml}
              - {key: FR.toml, path: policies/FR.toml}
              - {key: US.toml, path: policies/US.toml}
        # The pod's key is generated on its node and never stored. Its certificate has exactly this URI name, and is
        # renewed in place.
        - name: tls
          csi:
            driver: csi.cert-manager.io
            readOnly: true
            volumeAttributes:
              csi.cert-manager.io/issuer-kind: Issuer
              csi.cert-manager.io/issuer-name: ISSUER
              csi.cert-manager.io/uri-sans: spiffe://bailiwick.example/ROLE/MEMBER
              csi.cert-manager.io/key-usages: digital signature,server auth,client auth
              csi.cert-manager.io/duration: 720h
              csi.cert-manager.io/fs-group: "65532"
              csi.cert-manager.io/certificate-file: tls.pem
              csi.cert-manager.io/privatekey-file: tls.key
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests:
            storage: 10Gi

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vault
  labels: &labels
    app.kubernetes.io/name: bailiwick
    app.kubernetes.io/component: vault
spec:
  serviceName: vault
  # Each vault is its own StatefulSet, because a lost vault's number is never reused and a set cannot skip a number.
  replicas: 1
  # A rolling update would restart the vaults of all sets at once. Upgrade them one at a time, as README.md describes.
  updateStrategy:
    type: OnDelete
  # The data folder is the vault's identity, so it outlives the pod and the set.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      terminationGracePeriodSeconds: 60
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
                  app.kubernetes.io/component: vault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: bailiwick
              app.kubernetes.io/component: vault
      containers:
        - name: vault
          image: bailiwick
          args: [vault, --config, /etc/bailiwick/vault.toml]
          # Without this limit, glibc keeps 10 to 20 MB of freed memory for each thread of a busy vault.
          env:
            - {name: MALLOC_ARENA_MAX, value: "2"}
            # The image has no certificate authorities with which to check the bucket.
            - {name: SSL_CERT_FILE, value: /run/bailiwick/backup/authorities.pem}
          ports:
            - {name: frames, containerPort: 7411}
            - {name: health, containerPort: 7421}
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
            requests: {cpu: 500m, memory: 512Mi}
            # Keep cache_mib below a quarter of the limit.
            limits: {cpu: "4", memory: 1Gi}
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
            - name: backup-keys
              mountPath: /run/bailiwick/backup
              readOnly: true
            - name: data
              mountPath: /var/lib/bailiwick
            - name: backups
              mountPath: /mnt/backups
      volumes:
        - name: configuration
          configMap:
            name: vault-configuration
        # storage.pem, service.pem, workflow.pem, legal-review.pem: the four families' authority.pem.
        - name: authorities
          configMap:
            name: authorities
        # backup.writer, bucket.credentials and authorities.pem, for [backup]. Each region has its own secret.
        - name: backup-keys
          secret:
            secretName: backup-keys-REGION
            defaultMode: 0440
            optional: true
        # The pod's key is generated on its node and never stored. Its certificate has exactly this URI name, and is
        # renewed in place.
        - name: tls
          csi:
            driver: csi.cert-manager.io
            readOnly: true
            volumeAttributes:
              csi.cert-manager.io/issuer-kind: Issuer
              csi.cert-manager.io/issuer-name: storage
              csi.cert-manager.io/uri-sans: spiffe://bailiwick.example/vault/REGION/NODE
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
            storage: 100Gi
    # The volume for scheduled snapshots. Use another storage class than for the data, so that one accident cannot
    # destroy both. It needs room for 24 copies of the groups that this vault leads.
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests:
            storage: 200Gi

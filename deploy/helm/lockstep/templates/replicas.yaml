{{- $name := .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  clusterIP: None
  # A replica becomes ready only after it has reached the others by name.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: {{ $name }}
  ports:
    - {name: peers, port: 7000}
    - {name: clients, port: 7001}
    - {name: admin, port: 7002}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  serviceName: {{ $name }}
  # The members are fixed in cluster.yaml. Scaling this number does not change the group.
  replicas: {{ .Values.replicas }}
  # No replica is ready before a quorum runs.
  podManagementPolicy: Parallel
  # A rolling update would delete a pod while others are down. 'lockstep roll' restarts them instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ $name }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: {{ $name }}
      initContainers:
        - name: prepare
          {{- include "lockstep.container" . | nindent 10 }}
          command:
            - prepare-replica
            - /var/lib/lockstep
            - $(REPLICA_ID)
            - {{ $name }}-$(REPLICA_ID).{{ $name }}.$(NAMESPACE).svc
            - /etc/lockstep/cluster.yaml
          env:
            {{- include "lockstep.replicaId" . | nindent 12 }}
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: cluster, mountPath: /etc/lockstep, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: replica
          {{- include "lockstep.container" . | nindent 10 }}
          args:
            - replica
            - /var/lib/lockstep/replica-$(REPLICA_ID)
            {{- include "lockstep.serviceOptions" . | trim | nindent 12 }}
          env:
            {{- include "lockstep.replicaId" . | nindent 12 }}
            - name: LOCKSTEP_JAVA_OPTS
              value: {{ .Values.javaOptions | quote }}
          ports:
            - {name: peers, containerPort: 7000}
            - {name: clients, containerPort: 7001}
            - {name: admin, containerPort: 7002}
          # Nothing answers until the checkpoint and the log are loaded. This allows 30 minutes.
          startupProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /ready fails during a state transfer or a leader change, so it must not cause restarts.
          readinessProbe:
            httpGet: {path: /ready, port: admin}
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            # Native libraries are unpacked here.
            - {name: tmp, mountPath: /tmp}
        {{- if not .Values.backup.disabled }}
        # In this pod, because a backup needs the replica's volume and its admin endpoint.
        - name: backup
          {{- include "lockstep.container" . | nindent 10 }}
          command:
            - schedule-backups
            - /var/lib/lockstep/replica-$(REPLICA_ID)
            - /backups
            - {{ .Values.backup.intervalHours | quote }}
            - {{ .Values.backup.keep | quote }}
          env:
            {{- include "lockstep.replicaId" . | nindent 12 }}
            - name: LOCKSTEP_JAVA_OPTS
              value: -XX:MaxRAMPercentage=60
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            # A replica cannot touch the backups of the others.
            - {name: backups, mountPath: /backups, subPathExpr: replica-$(REPLICA_ID)}
            - {name: tmp, mountPath: /tmp}
        {{- end }}
      volumes:
        - name: cluster
          configMap:
            name: {{ $name }}-cluster
            optional: true
        - name: tmp
          emptyDir: {}
        {{- if not .Values.backup.disabled }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ required "backups need backup.claim, an existing ReadWriteMany claim; to run without backups, set backup.disabled" .Values.backup.claim | quote }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}

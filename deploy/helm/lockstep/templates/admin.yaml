{{- $name := print .Release.Name "-admin" -}}
# A place inside the cluster for 'lockstep status', 'roll' and 'upgrade'. It may evict the replicas' pods.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
rules:
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
    resourceNames:
      {{- range until (int .Values.replicas) }}
      - {{ $.Release.Name }}-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  # So that no command runs in the pod of the earlier image.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ $name }}
      annotations:
        kubectl.kubernetes.io/default-container: admin
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 1
      {{- include "lockstep.clientFolder" . | nindent 6 }}
      containers:
        - name: admin
          {{- include "lockstep.container" . | nindent 10 }}
          command: [sleep, infinity]
          env:
            - name: LOCKSTEP_JAVA_OPTS
              value: {{ .Values.javaOptions | quote }}
          resources:
            requests: {cpu: 10m, memory: 128Mi}
            limits: {{- toYaml (.Values.resources.limits | default dict) | nindent 14 }}
          volumeMounts:
            {{- include "lockstep.clientMounts" . | nindent 12 }}
            {{- if .Values.backup.claim }}
            - {name: backups, mountPath: /backups, readOnly: true}
            {{- end }}
      volumes:
        {{- include "lockstep.clientVolumes" (list . (print .Release.Name "-client")) | nindent 8 }}
        {{- with .Values.backup.claim }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ . | quote }}
        {{- end }}

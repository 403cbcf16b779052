{{/* What every pod has. It meets the Pod Security level "restricted". */}}
{{- define "lockstep.pod" -}}
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{- define "lockstep.container" -}}
image: {{ .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "lockstep.replicaId" -}}
- name: REPLICA_ID
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
{{- end }}

{{/* The options that name the service. An etcd store knows its own. */}}
{{- define "lockstep.serviceOptions" -}}
{{- if not (or .Values.classpath (has .Values.service (list "kv" "etcd" "map" "counter" "echo"))) }}
{{- fail "a service other than kv or etcd needs classpath, the place of its jar in the image" }}
{{- end }}
{{- if ne .Values.service "etcd" }}
- --service={{ .Values.service }}
{{- end }}
{{- with .Values.classpath }}
- {{ print "--classpath=" . | quote }}
{{- end }}
{{- end }}

{{/* Makes /var/lib/lockstep a cluster folder with a client. A client writes the views that it learns there. */}}
{{- define "lockstep.clientFolder" -}}
initContainers:
  - name: prepare
    {{- include "lockstep.container" . | nindent 4 }}
    command: [sh, -c, cp /etc/lockstep/* /var/lib/lockstep/]
    resources:
      requests: {cpu: 10m, memory: 32Mi}
      limits: {memory: 64Mi}
    volumeMounts:
      - {name: folder, mountPath: /var/lib/lockstep}
      - {name: cluster, mountPath: /etc/lockstep, readOnly: true}
{{- end }}

{{- define "lockstep.clientMounts" -}}
- {name: folder, mountPath: /var/lib/lockstep}
- {name: client, mountPath: /var/lib/lockstep/client, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end }}

{{/* Takes a list of the context and the name of the client's Secret. */}}
{{- define "lockstep.clientVolumes" -}}
- name: folder
  emptyDir: {}
- name: tmp
  emptyDir: {}
- name: cluster
  configMap:
    name: {{ (first .).Release.Name }}-cluster
- name: client
  secret:
    secretName: {{ last . }}
    defaultMode: 288 # 0440
{{- end }}

{{- define "lockstep.gatewayPort" -}}
{{ eq .Values.service "etcd" | ternary 2379 8443 }}
{{- end }}

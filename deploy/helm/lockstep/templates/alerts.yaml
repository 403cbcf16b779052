{{- if .Values.alerts.enabled }}
{{- $job := print "lockstep/" .Release.Namespace "/" .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml .Values.alerts.labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Release.Name }}
  podMetricsEndpoints:
    - port: admin
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        # A pod's address changes at each restart.
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml .Values.alerts.labels | nindent 4 }}
{{- /* Each series is limited to this group, so that several releases do not repeat each other's alerts. */}}
{{- $own := printf "job=%q" $job }}
{{- $rules := .Files.Get "alerts.yaml" | replace "job=~\"lockstep.*\"" $own }}
{{- $hours := add .Values.backup.intervalHours 2 }}
{{- $rules = $rules | replace "26 * 3600" (print $hours " * 3600") | replace "26 hours" (print $hours " hours") }}
spec: {{- regexReplaceAll "lockstep_[a-z_]+" $rules (print "${0}{" $own "}") | replace "}{" ", " | nindent 2 }}
{{- end }}

{{- if .Values.networkPolicy.enabled }}
{{- $name := .Release.Name }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  ingress:
    - ports: [{port: 7000}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ $name }}
    - ports: [{port: 7001}]
      from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [{{ $name }}-admin, {{ $name }}-gateway]}
        {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
    - ports: [{port: 7002}]
      from: {{- toYaml .Values.networkPolicy.monitoring | nindent 8 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-gateway
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}-gateway
  ingress:
    - ports: [{port: {{ include "lockstep.gatewayPort" . }}}]
      from: {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
{{- end }}

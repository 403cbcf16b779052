{{- if .Values.gateway.replicas }}
{{- $name := print .Release.Name "-gateway" }}
{{- $host := print $name "." .Release.Namespace ".svc" }}
{{- $port := include "lockstep.gatewayPort" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  selector:
    app.kubernetes.io/name: {{ $name }}
  ports:
    - {name: https, port: {{ $port }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    app.kubernetes.io/name: {{ $name }}
spec:
  replicas: {{ .Values.gateway.replicas }}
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
      {{- include "lockstep.clientFolder" . | nindent 6 }}
      containers:
        - name: gateway
          {{- include "lockstep.container" . | nindent 10 }}
          args:
            {{- if eq .Values.service "etcd" }}
            - etcd
            - gateway
            - --client-ca=/etc/lockstep-gateway/ca.crt
            - --advertise=https://{{ $host }}:{{ $port }}
            {{- else }}
            - gateway
            {{- include "lockstep.serviceOptions" . | trim | nindent 12 }}
            - --token-file=/etc/lockstep-gateway/token
            {{- $own := list $name (print $name "." .Release.Namespace) $host (print $host ".cluster.local") }}
            {{- range concat $own .Values.gateway.hostNames }}
            - --host-name={{ . }}
            {{- end }}
            {{- end }}
            - --listen=0.0.0.0:{{ $port }}
            - --tls-cert=/etc/lockstep-gateway/tls.crt
            - --tls-key=/etc/lockstep-gateway/tls.key
            - /var/lib/lockstep/client
          env:
            - name: LOCKSTEP_JAVA_OPTS
              value: -XX:MaxRAMPercentage=60
          ports:
            - {name: https, containerPort: {{ $port }}}
          readinessProbe:
            tcpSocket: {port: https}
          resources: {{- toYaml .Values.gateway.resources | nindent 12 }}
          volumeMounts:
            {{- include "lockstep.clientMounts" . | nindent 12 }}
            - {name: gateway, mountPath: /etc/lockstep-gateway, readOnly: true}
      volumes:
        {{- include "lockstep.clientVolumes" (list . (print $name "-client")) | nindent 8 }}
        - name: gateway
          secret:
            secretName: {{ $name }}
            defaultMode: 288 # 0440
{{- end }}

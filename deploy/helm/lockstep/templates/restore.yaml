{{- if .Values.restore.backup }}
{{- $claim := required "a restore needs backup.claim" .Values.backup.claim }}
{{- $generation := required "a restore needs restore.generation, the number of restores that the group has had" .Values.restore.generation }}
{{- range until (int .Values.replicas) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-restore-{{ . }}
  labels:
    app.kubernetes.io/name: {{ $.Release.Name }}-restore
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ $.Release.Name }}-restore
    spec:
      {{- include "lockstep.pod" $ | nindent 6 }}
      automountServiceAccountToken: false
      # The restore is refused until the operator has stopped the replica, and it can be repeated.
      restartPolicy: OnFailure
      containers:
        - name: restore
          {{- include "lockstep.container" $ | nindent 10 }}
          command:
            - restore-replica
            - /var/lib/lockstep
            - {{ quote . }}
            - /etc/lockstep/cluster.yaml
            - /backups
            - {{ $.Values.restore.backup | quote }}
            - {{ int $generation | quote }}
            {{- range $.Values.restore.options }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: LOCKSTEP_JAVA_OPTS
              value: {{ $.Values.javaOptions | quote }}
          resources: {{- toYaml $.Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: cluster, mountPath: /etc/lockstep, readOnly: true}
            - {name: backups, mountPath: /backups}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ $.Release.Name }}-{{ . }}
        - name: cluster
          configMap:
            name: {{ $.Release.Name }}-cluster
        - name: backups
          persistentVolumeClaim:
            claimName: {{ $claim | quote }}
        - name: tmp
          emptyDir: {}
{{- end }}
{{- end }}

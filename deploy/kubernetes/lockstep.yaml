# Four replicas of the key-value store, one for each node. docs/operate/deployment.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: lockstep
  labels:
    app.kubernetes.io/name: lockstep
spec:
  clusterIP: None
  # A replica becomes ready only after it has reached the others by name.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockstep
  ports:
    - {name: peers, port: 7000}
    - {name: clients, port: 7001}
    - {name: admin, port: 7002}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockstep
  labels:
    app.kubernetes.io/name: lockstep
spec:
  # f: four replicas tolerate one that is away.
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: lockstep
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep
  labels:
    app.kubernetes.io/name: lockstep
spec:
  serviceName: lockstep
  # The members are fixed in cluster.yaml. Scaling this number does not change the group.
  replicas: 4
  # No replica is ready before a quorum runs. Updates still restart one replica at a time.
  podManagementPolicy: Parallel
  # Clients find a pod's new address only when the cluster's DNS cache has expired, by default in 30 s.
  minReadySeconds: 40
  selector:
    matchLabels:
      app.kubernetes.io/name: lockstep
  template:
    metadata:
      labels:
        app.kubernetes.io/name: lockstep
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: lockstep
      initContainers:
        - name: prepare
          image: lockstep
          command:
            - prepare-replica
            - /var/lib/lockstep
            - $(REPLICA_ID)
            - lockstep-$(REPLICA_ID).lockstep.$(NAMESPACE).svc
            - /etc/lockstep/cluster.yaml
          env:
            - name: REPLICA_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: cluster, mountPath: /etc/lockstep, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: replica
          image: lockstep
          args:
            - replica
            - /var/lib/lockstep/replica-$(REPLICA_ID)
            - --service=kv
          env:
            - name: REPLICA_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: LOCKSTEP_JAVA_OPTS
              value: -XX:MaxRAMPercentage=60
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
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            # Native libraries are unpacked here.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: cluster
          configMap:
            name: lockstep-cluster
            optional: true
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi

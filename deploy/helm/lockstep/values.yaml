# No image is published. Name the one that you built and pushed.
image: lockstep
imagePullSecrets: []

# kv, etcd, or the class of your own service.
service: kv
# Where your own service's jar is in the image.
classpath: ""

# The members are fixed in cluster.yaml. Changing this number does not change the group.
replicas: 4
javaOptions: -XX:MaxRAMPercentage=60
# Also those of the admin pod and of a restore, which load the state too.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}
storage:
  size: 20Gi
  className: ""

gateway:
  # Needs the Secrets RELEASE-gateway and RELEASE-gateway-client.
  replicas: 0
  # Names by which callers reach it besides those of its Service, such as that of an Ingress. Not needed for etcd.
  hostNames: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}

backup:
  # An existing ReadWriteMany claim that user 10001 may write. Required, unless you disable backups.
  claim: ""
  disabled: false
  intervalHours: 24
  # How many each replica keeps.
  keep: 7
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 1Gi}

restore:
  # A backup in that claim, such as replica-2/latest. Once you stop the replicas, THIS DISCARDS ALL LATER WRITES.
  backup: ""
  # The generation to replace: how many restores the group has had. In any other, the restore changes nothing.
  generation: null
  # Further options of 'lockstep restore' for every volume, such as --until=INSTANCE.
  options: []

networkPolicy:
  enabled: true
  # Who may reach the client ports and the gateway, which both authenticate their callers.
  clients:
    - namespaceSelector: {}
  # Who may reach the admin endpoints, which have no password.
  monitoring:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}

alerts:
  # A PodMonitor and a PrometheusRule. Needs the Prometheus Operator.
  enabled: false
  # The labels by which your Prometheus selects them.
  labels: {}

# One release runs one node. See docs/guide/containers.md.

image:
  # Required. Build the image from deploy/Dockerfile, and push it to your registry.
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

home:
  # Required. A Secret with the files in `config` of a home that has never been started.
  secret: ""
  # An empty volume is filled from the Secret only until this time, such as 2030-01-31T12:00:00Z.
  # It must be less than a day ahead. Later, an empty volume is a lost one, and its key must not sign again.
  createUntil: ""

# A Secret whose entry `passphrase` opens the validator key. Leave it empty if the key is not encrypted.
passphraseSecret: ""

api:
  # A Secret of type kubernetes.io/tls. Without it, api.trusted-proxies or api.allow-insecure in
  # `settings`, the API listens only inside the pod.
  # After a renewal, run `touchmark-node reload` in the pod.
  tlsSecret: ""
  # The names that clients use. The names of the chart's Services are always accepted.
  hosts: []
  # Set to true only if clients can fail over to another node. A node that lags or has no peers then serves no reads.
  requireReady: false
  service:
    type: ClusterIP
    annotations: {}

p2p:
  # Use LoadBalancer or NodePort if peers are outside the cluster.
  service:
    type: ClusterIP
    annotations: {}

# The index serves search, names and the inbox. On a busy network, disable it on the validators, and send
# clients to followers that keep it in PostgreSQL.
index:
  enabled: true
  # Such as postgres://touchmark@db/reader1. Each node needs its own database. Empty uses SQLite on the volume.
  url: ""
  # A Secret whose entry `password` is the password of the database user.
  passwordSecret: ""

# Node settings by their names in config.toml, which they override. For example:
#   p2p.announce: /dns4/node.example.com/tcp/7701
settings: {}

# Further environment variables, such as AWS_SECRET_ACCESS_KEY from a Secret.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Keeps the pod running without the node, for commands such as `restore`, `repair` and `recover key`.
maintenance: false

storage:
  size: 100Gi
  # Empty uses the cluster's default class. Choose SSDs, and a class that allows volume expansion.
  className: ""

disruptionBudget:
  create: true
  # The cluster cannot see whether another organisation's validator is down, so by default a drain
  # waits until you delete the pod yourself.
  maxUnavailable: 0
  # Releases with the same group share one budget. Set `create` in only one of them.
  group: ""

# Needs the Prometheus Operator.
podMonitor:
  create: false
  labels: {}

# There is no CPU limit, because throttling makes receive timestamps late.
resources:
  requests:
    cpu: "2"
    memory: 4Gi
  limits:
    memory: 4Gi

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""

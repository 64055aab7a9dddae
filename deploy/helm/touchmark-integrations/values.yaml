# One release runs one integration server. See docs/guide/integrations/README.md.

# Required. Build the image from deploy/Dockerfile, such as registry.example.com/touchmark:1.0.
image: ""
# The names of the Secrets with which Kubernetes pulls the image.
pullSecrets: []
# Required. The address of a node.
node: ""
# Required. A Secret with the entries server.key, passphrase and genesis.json.
secret: ""
# A Secret whose entry ca.crt is a private certificate authority, such as the one that issued the node's certificate.
# The server reads it at startup, so delete the pod after you change the entry.
caSecret: ""

# The Ingress leads only to the public port.
ingress:
  # Required. The name in the server's public-url.
  host: ""
  className: nginx
  tlsSecret: ""
  # The controller must limit the connections of each client, because the server cannot tell them apart.
  annotations:
    nginx.ingress.kubernetes.io/limit-connections: "256"
  # Required. The addresses or CIDR ranges of the controller's pods.
  proxies: []

# The pods that may reach the private port, as NetworkPolicy peers. While this is empty, the port stays on loopback.
# The port has no TLS, and the cluster must enforce NetworkPolicy. For example:
#   - podSelector: { matchLabels: { app: erp } }
privateFrom: []

# Further keys of integrations.yaml, such as endorsement.
settings: {}

storage:
  size: 10Gi
  # Empty uses the cluster's default class.
  className: ""

# Before you set a memory limit, add up the limits of the workers. See "Files and queries" in the guide.
resources:
  requests:
    cpu: 500m
    memory: 1Gi

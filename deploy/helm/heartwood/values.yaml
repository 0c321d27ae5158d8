# docs/operate/kubernetes.md explains installation, scaling, upgrades and recovery.

# For a parent chart's `condition: heartwood.enabled`. This chart does not read it.
enabled: true

# The objects are named RELEASE-heartwood. nameOverride replaces the second part, and fullnameOverride all of it.
# The volumes have that name too, so choose it before you install. Each alias in a parent chart needs its own.
nameOverride: ""
fullnameOverride: ""

# Number of nodes. Three survive the loss of one, five the loss of two.
replicas: 3

# Stops all nodes at once. Their volumes stay.
stopped: false

# The cluster's name. Empty: the StatefulSet's name and namespace. Only a recovery can change it.
clusterId: ""

# A date such as 2027-01-31, in UTC. From then on, nodes whose volumes are all empty wait, and found no empty cluster.
# Empty: a day after helm install. With Argo CD or helm template, a new cluster needs a date here.
foundBefore: ""

rolloutPolicy:
  # Admission policies that hold a rollout while another pod is not ready, keep a wrong image on one pod, and refuse to
  # scale a member away. Creating them needs cluster-wide rights. Without them, only Helm checks, and only before it begins.
  create: true

image:
  # Build the image with `docker build --target server .`, and push it. A released chart names its own image here.
  repository: heartwood
  # Default: the chart's appVersion.
  tag: ""
  # sha256:…, which pins the image.
  digest: ""
  # Replaces the host in repository. If it is set, global.imageRegistry overrides it, and global.imagePullSecrets apply.
  registry: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Either password or existingSecret is required.
auth:
  # The chart puts these two into the Secret NAME-auth. An empty token is derived from the password.
  # Helm also stores them with the release's values.
  password: ""
  adminToken: ""
  # Your own Secret in the release's namespace, which replaces both. It may be a template: "{{ .Release.Name }}-auth".
  existingSecret: ""
  passwordKey: password
  adminTokenKey: admin-token
  # The key of that Secret with an ACL file, for the users of a new cluster. Empty: only the default user.
  usersKey: ""

# docs/operate/tls.md explains the modes, and the steps for a running cluster.
tls:
  # A Secret with the keys tls.crt, tls.key and ca.crt, as cert-manager writes it. Empty: no TLS.
  existingSecret: ""
  # Accepts peers without a certificate, so any pod that reaches the peer port can read and change all data.
  # A new cluster needs this, unless it has existingSecret and peers is require.
  insecurePeers: false
  # "off", allow or require. Peers also have prefer.
  clients: require
  admin: require
  peers: require
  # Whether clients need a certificate: "yes", "no" or optional.
  # With "yes", the archive's pod gets the nodes' private key.
  authClients: "no"
  # The DNS name that marks the certificate of a peer.
  peerName: heartwood-peer

# Further directives, the same on all nodes. For example: {log-format: json, read-mode: lease}
# For a cache: {cache-keys: "page:* view:*", cache-databases: 1, cache-max-bytes: 2gb, cache-evicts: all}
# Only a new cluster reads settings of the whole cluster, such as these. An existing one needs CONFIG SET.
config: {}

# The leader-priority of each pod, from pod 0 on. With [0, 10], pod 1 leads while it is healthy.
leaderPriorities: []

# Further environment variables, in the form of a container's env.
extraEnv: []

# Host names under which an Ingress serves the admin port. The Service's names are always allowed.
adminHosts: []

sentinel:
  # Opens the Sentinel port 26379 and the replica port 6382.
  enabled: false

# A node sizes its heap from the memory limit, and leaves the rest to the page cache.
# There is no CPU limit, because throttling delays heartbeats.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

persistence:
  size: 20Gi
  # Empty: the cluster's default class.
  storageClass: ""

service:
  type: ClusterIP
  # PreferDualStack gives clients an address of each family. Empty: only the cluster's first family.
  ipFamilyPolicy: ""
  annotations: {}

# required: no two nodes share a topology domain. preferred: they may, as in a test cluster of one machine.
antiAffinity:
  mode: required
  topologyKey: kubernetes.io/hostname

networkPolicy:
  # Lets only this cluster's pods reach the peer port. Without TLS, nothing else protects it.
  enabled: true

serviceMonitor:
  # Needs the Prometheus Operator.
  enabled: false
  interval: 15s
  labels: {}

archive:
  # s3://BUCKET/PREFIX. If set, one more pod runs `heartwood archive`.
  to: ""
  # Further options, such as [--keep, 14d].
  args: []
  # A ServiceAccount whose role may use the bucket, in place of s3.existingSecret.
  serviceAccountName: ""
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi

restore:
  # An archive or a backup in S3. The first pod restores it if the volumes of all pods are empty.
  from: ""
  # A revision or a time. Empty: the end.
  at: ""
  # More options of heartwood restore, such as --skip-entry=1000.
  options: []
  # A ServiceAccount whose role may read the bucket. The nodes have it while restore.from is set.
  # Empty: archive.serviceAccountName.
  serviceAccountName: ""

recover:
  # The pod whose volume has survived, such as db-heartwood-2. It founds the cluster that clusterId names, once.
  from: ""
  # More options of heartwood recover, such as --skip-entry=1000 or --reset-time.
  options: []

# For archive and restore.
s3:
  # Empty: Amazon S3.
  endpoint: ""
  region: us-east-1
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  existingSecret: ""
  # A Secret with the key ca.crt, if a private CA has signed the endpoint's certificate.
  caSecret: ""

# Time for the replay of the log, and for the pod's name to appear in DNS. Then the kubelet restarts the node.
startupSeconds: 1800

termination:
  # A pod that is being deleted serves this much longer, while the Service stops sending it new connections.
  drainSeconds: 5
  # Includes drainSeconds, the leadership transfer and the last checkpoint.
  gracePeriodSeconds: 90

clusterDomain: cluster.local
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise the kubelet would make the data readable for the group at each start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

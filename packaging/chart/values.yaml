# docs/operating/kubernetes.md explains these values by task.

image:
  repository: barnabas
  # Empty means the chart's appVersion.
  tag: ""
  # Such as sha256:…. With a digest, Kubernetes ignores the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # The names of Secrets.
  pullSecrets: []

# The number of pods. Each is a broker, and its ordinal is its node.id.
nodes: 3
# So many of the first pods are also controllers. Fixed at installation.
voters: 3

# Further settings of all nodes, such as num.partitions: 6. A change restarts the pods one at a time.
# Passwords among them go into a Secret. Each upgrade makes min.insync.replicas and unclean.leader.election.enable, if they are given
# here, the cluster's values. Removing one of these two leaves the cluster's value as it is.
settings: {}
# Further environment variables of the nodes, in Kubernetes's form.
env: []
# Further volumes of the nodes' pods and their mounts, in Kubernetes's form, such as for the CA of an object store.
extraVolumes: []
extraVolumeMounts: []

# A node sizes its heap by the memory limit.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# Each new volume. Volumes outlive their pods and the release. For a change, see "Enlarge the volumes" in docs/operating/kubernetes-changes.md.
storage:
  size: 20Gi
  # Empty means the default StorageClass.
  className: ""

# The listener for clients inside Kubernetes.
clients:
  tls: false
  authentication: false

# The listener for clients outside, with one Service for each broker and one for bootstrapping.
external:
  enabled: false
  tls: true
  authentication: true
  # NodePort, LoadBalancer, or ClusterIP for routes of your own.
  type: NodePort
  # Where clients connect. {id} stands for the node.id, or for "bootstrap".
  host: ""
  # With NodePort, this is the bootstrap port, and the brokers have the ports after it. Kubernetes assigns those up to 30085 last.
  port: 30010
  # Of the Services. Their values may contain {id}.
  annotations: {}
  # With LoadBalancer, the CIDRs that may connect. Empty means all.
  sourceRanges: []
  # With LoadBalancer, the implementation. Empty means the default one.
  loadBalancerClass: ""
  # Cluster or Local. Local keeps the clients' addresses, but a node port then works only on the machine of its pod.
  externalTrafficPolicy: ""

# The two listeners between nodes, at which the user "node" authenticates. Fixed at installation.
internal:
  tls: false
  # A Secret with the key "password". Empty means that the chart makes one.
  secretName: ""

# The certificate of all listeners with TLS. Give one of the two.
tls:
  # A Secret with tls.crt and tls.key (PKCS#8), and for internal.tls with ca.crt.
  secretName: ""
  # An issuer of cert-manager, such as {name: ca, kind: ClusterIssuer}.
  issuerRef: {}
  # With issuerRef, the certificate also has the Services' full names in this domain. Empty leaves them out.
  clusterDomain: cluster.local
  # With issuerRef, further host names or IP addresses for the certificate.
  extraNames: []
  # A pod with an empty volume waits until the certificate covers the names that its node advertises.
  awaitNames: true

# Lets clients also authenticate with Kerberos, at the listeners that have authentication.
kerberos:
  # A Secret with krb5.conf and keytab. The keytab has a principal SERVICE/HOST for each host name that clients connect to.
  secretName: ""
  serviceName: kafka

# SCRAM users, such as {name: alice, secretName: alice}. The password's key is "password", unless you give a key.
users: []
acls:
  enabled: false
  # The names of users.
  superUsers: []
  # The class of an authorizer plug-in, which then decides in place of the ACLs.
  authorizer: ""
# Images with the jars of plug-ins, such as {image: example.org/opa:1, directory: /jars}. Each is one plug-in, and needs the program cp.
plugins: []

# Topics, ACLs, quotas and schemas, which a Job applies after each installation, upgrade and rollback. See docs/operating/apply.md.
apply:
  # The text of a file for barnabas apply, as from --set-file apply.file=cluster.yaml. Passwords come from the value users.
  file: ""
  # The files that it names, such as {order.avsc: TEXT}.
  schemas: {}
  # Whether it may delete topics and subjects, and change settings so that records are deleted.
  allowDataLoss: false
  # Each broker's limit for copying new replicas, per second, such as 20MiB. Empty means no limit.
  throttle: ""

racks:
  # Take broker.rack from the pod's label topology.kubernetes.io/zone, which Kubernetes sets from 1.35 on.
  fromZones: true
  # Racks by node.id, such as {"0": a, "1": b, "2": c}. They go before the label.
  byNode: {}

tieredStorage:
  # Empty means no tiered storage.
  bucket: ""
  prefix: ""
  region: ""
  endpoint: ""
  # environment, web-identity, container or instance.
  credentials: environment
  # For environment: a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""

# On port 8081 of the clients' Service, with their TLS and users. Needs clients.authentication.
schemaRegistry:
  enabled: false

# Served on each pod's loopback address, for kubectl port-forward.
console:
  enabled: true

# Its targets get the labels job="barnabas", namespace, and cluster with the StatefulSet's name.
podMonitor:
  enabled: false
  labels: {}

# Only the release's pods reach the listeners between nodes. The lists have NetworkPolicy peers; an empty one admits all.
networkPolicy:
  enabled: true
  # By default the pods of the same namespace.
  clientsFrom: [{podSelector: {}}]
  metricsFrom: []

disruptionBudget:
  enabled: true
# How long a deleted pod waits for the moment at which the cluster can do without it. Then it stops in any case.
stopWaitSeconds: 900

# The Jobs that run before and after an upgrade, and the pod of helm test.
hooks:
  # False skips the checks before an upgrade, as --no-hooks does. Use it only for an upgrade that repairs the cluster.
  checkUpgrade: true
  # These pods get podAnnotations, and then these, such as {linkerd.io/inject: disabled}.
  podAnnotations: {}

# The pods have no rights in Kubernetes. Annotations can give them a cloud identity.
serviceAccount:
  annotations: {}
podAnnotations: {}
podLabels: {}
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
# Pods are spread evenly over machines and zones. With DoNotSchedule, a pod waits for a place that keeps them so.
spread:
  machines: ScheduleAnyway
  zones: ScheduleAnyway

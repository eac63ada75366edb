# Switches on each optional part of the chart, for testing/kubernetes/check.
nodes: 4
image: {pullSecrets: [registry], digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
settings: {log.retention.bytes: 10737418240, auto.create.topics.enable: false, console.host.names: log.example.org}
env: [{name: KAFKA_OPTS, value: -Xss512k}]
extraVolumes: [{name: store-ca, configMap: {name: store-ca}}]
extraVolumeMounts: [{name: store-ca, mountPath: /etc/store-ca}]
plugins: [{image: example.org/opa:1, directory: /jars}]
storage: {className: fast}
clients: {tls: true, authentication: true}
external:
  enabled: true
  type: LoadBalancer
  host: log-{id}.example.org
  port: 9092
  annotations: {external-dns.alpha.kubernetes.io/hostname: "log-{id}.example.org"}
  sourceRanges: [192.0.2.0/24]
  loadBalancerClass: example.org/internal
  externalTrafficPolicy: Local
internal: {tls: true, secretName: nodes}
tls: {issuerRef: {name: ca, kind: ClusterIssuer}, extraNames: [log.example.org, 192.0.2.7]}
kerberos: {secretName: kerberos, serviceName: log}
users: [{name: alice, secretName: alice}, {name: bob@example.org, secretName: users, key: bob}]
acls: {enabled: true, superUsers: [alice]}
apply:
  file: |
    topics: {orders: {partitions: 6, config: {retention.ms: 604800000}}}
    schemas: {orders-value: {file: order.avsc}}
  schemas: {order.avsc: '"string"'}
  allowDataLoss: true
  throttle: 20MiB
racks: {fromZones: false, byNode: {"0": a}}
tieredStorage: {bucket: events, prefix: production, region: eu-west-1, endpoint: "https://s3.example.org", secretName: bucket}
schemaRegistry: {enabled: true}
console: {enabled: false}
podMonitor: {enabled: true, labels: {release: prometheus}}
networkPolicy:
  clientsFrom: [{podSelector: {matchLabels: {team: orders}}}]
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
serviceAccount: {annotations: {example.org/role: log}}
podAnnotations: {example.org/owner: platform, linkerd.io/inject: enabled}
hooks: {podAnnotations: {linkerd.io/inject: disabled}}
podLabels: {team: platform}
priorityClassName: high
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}
spread: {machines: DoNotSchedule}

# The release that KubernetesRun changes under load.
clients: {tls: true, authentication: true}
external: {enabled: true}
internal: {tls: true}
tls: {secretName: certificate}
users: [{name: alice, secretName: alice}]
acls: {enabled: true, superUsers: [alice]}
schemaRegistry: {enabled: true}
racks: {byNode: {"1": zone-b, "2": zone-c, "3": zone-b, "4": zone-c}}
settings:
  balancer.settle.ms: 5000
  balancer.check.interval.ms: 2000
  offsets.topic.num.partitions: 6
# Five nodes share the machine with Kubernetes and the clients.
resources:
  requests: {cpu: 350m, memory: 768Mi}
  limits: {memory: 768Mi}
env: [{name: BARNABAS_JVM_OPTIONS, value: "-XX:TieredStopAtLevel=1"}]

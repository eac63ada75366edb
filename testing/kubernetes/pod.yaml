# The release whose first pod testing/kubernetes/pod runs as plain processes.
nodes: 1
voters: 1
clients: {tls: true}
tls: {secretName: certificate}
settings:
  unclean.leader.election.enable: true
  listener.name.my_own.scram-sha-256.sasl.jaas.config: 'a\b $(c)'

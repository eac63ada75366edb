topics:
  declared: {partitions: 1}
users:
  bob:
    acls: [{allow: [read, write], topic: declared}]

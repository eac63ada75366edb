# "Secure a cluster with Kerberos", with a KDC whose files stand in for the system's.
bash ../../../src/test/resources/io/barnabas/conformance/make-kdc.sh "$work/kdc" 18888 >/dev/null
eval "$(grep ^export kdc/run)"
export BARNABAS_JVM_OPTIONS=-Djava.security.krb5.conf=$KRB5_CONFIG
launch kdc 'krb5kdc -n'
prints 'commencing operation'

run <<kerberos: mkdir -m 700...>>
printf '%s\n' <<kerberos: listener.security.protocol.map...>> >kerberos.properties
for start in <<kerberos: node.id=1...>>; do
  launch node "$start"
  outputs+=("$last")
done
for last in "${outputs[@]}"; do
  prints '^ready '
  shows 'Kerberos for CLIENTS: Logged in as kafka/localhost@EXAMPLE.ORG'
done
run <<kerberos: kinit -k...>> <<kerberos: topics create orders...>>
shows 'User:alice +allow +write'
printf '%s\n' <<kerberos: bootstrap.servers=localhost...>> >alice.properties
run <<kerberos: echo hello...>>
shows '^hello$'

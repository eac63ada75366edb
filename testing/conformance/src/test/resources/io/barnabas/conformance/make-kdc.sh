#!/bin/bash
# Usage: make-kdc.sh DIRECTORY PORT
# Makes the files of a KDC on 127.0.0.1 with the realms EXAMPLE.ORG and OTHER.ORG, whose users may use the services of EXAMPLE.ORG.
# DIRECTORY/run runs a program with these files and none of the system's. The KDC's programs are where .ci/install unpacks them.
set -euo pipefail
programs=$(cd "${0%/*}/../../../../../../../../target/kerberos/usr" && pwd)
mkdir -p "$1"
cd "$1"
address=127.0.0.1:$2

cat >krb5.conf <<END
[libdefaults]
  default_realm = EXAMPLE.ORG
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_uri_lookup = false
  dns_canonicalize_hostname = false
  qualify_shortname = ""
  rdns = false
  udp_preference_limit = 1
[realms]
  EXAMPLE.ORG = {
    kdc = $address
  }
  OTHER.ORG = {
    kdc = $address
  }
[domain_realm]
  localhost = EXAMPLE.ORG
END

printf '[kdcdefaults]\nkdc_listen = %s\nkdc_tcp_listen = %s\n[logging]\nkdc = STDERR\n' "$address" "$address" >kdc.conf
printf '[dbmodules]\ndb_module_dir = %s\n[realms]\n' "$programs"/lib/*/krb5/plugins/kdb >>kdc.conf
for realm in EXAMPLE.ORG OTHER.ORG; do
  printf '%s = {\ndatabase_name = %s\nkey_stash_file = %s\nmax_renewable_life = 1d\n}\n' $realm "$PWD/$realm" "$PWD/$realm.key" >>kdc.conf
done

cat >run <<END
#!/bin/sh
export KRB5_CONFIG='$PWD/krb5.conf' KRB5_KDC_PROFILE='$PWD/kdc.conf' KRB5CCNAME='FILE:$PWD/cache' PATH='$programs/bin:$programs/sbin':\$PATH
exec "\$@"
END
chmod +x run

for realm in EXAMPLE.ORG OTHER.ORG; do
  ./run kdb5_util -r $realm -P master create -s
  ./run kadmin.local -r $realm addprinc -pw trust krbtgt/EXAMPLE.ORG@OTHER.ORG
done

{{/* The settings that all nodes share. They do not depend on the number of nodes, so scaling restarts no pod. */}}
{{- define "barnabas.settings" -}}
{{- $voters := list -}}
{{- range until (int .Values.voters) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s.svc:9093" . (include "barnabas.name" $) . $.Release.Namespace) -}}
{{- end -}}
{{- $internal := include "barnabas.internalProtocol" . -}}
controller.quorum.voters={{ join "," $voters }}
listener.security.protocol.map=CLIENT:{{ include "barnabas.protocol" .Values.clients }},INTERNAL:{{ $internal }},CONTROLLER:{{ $internal }}
{{- if .Values.external.enabled }},EXTERNAL:{{ include "barnabas.protocol" .Values.external }}{{ end }}
inter.broker.listener.name=INTERNAL
sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256{{ if (.Values.kerberos).secretName }},GSSAPI
sasl.kerberos.service.name={{ .Values.kerberos.serviceName | default "kafka" }}
{{- /* User:node is a super user, so no Kerberos principal may get that name. */}}
sasl.kerberos.principal.to.local.rules=RULE:[1:$1](node)s/node/kerberos-node/,RULE:[2:$1](node)s/node/kerberos-node/,DEFAULT
{{- range .Values.external.enabled | ternary (list "client" "external") (list "client") }}
listener.name.{{ . }}.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="/etc/barnabas/kerberos/keytab" principal="*";
{{- end }}
{{- end }}
{{- /* With SCRAM, every user of the cluster could authenticate as a node. PLAIN knows only the user in the node's settings. */}}
listener.name.internal.sasl.enabled.mechanisms=PLAIN
listener.name.controller.sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
http.listener=http://:9404
{{- if .Values.console.enabled }}
console.http.listener=http://127.0.0.1:9405
{{- else }}
console.enable=false
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
schema.registry.listener={{ .Values.clients.tls | ternary "https" "http" }}://:8081
{{- end }}
{{- if include "barnabas.tlsSecret" . }}
ssl.keystore.type=PEM
ssl.keystore.location=/tmp/keys.pem
{{- end }}
{{- if .Values.internal.tls }}
ssl.truststore.type=PEM
ssl.truststore.location=/etc/barnabas/tls/ca.crt
{{- end }}
{{- if .Values.acls.enabled }}
authorizer.class.name={{ .Values.acls.authorizer | default "org.apache.kafka.metadata.authorizer.StandardAuthorizer" }}
super.users=User:node{{ range .Values.acls.superUsers }};User:{{ . }}{{ end }}
{{- end }}
{{- with .Values.tieredStorage }}
{{- if .bucket }}
remote.log.storage.system.enable=true
{{- range $name, $value := omit . "secretName" }}
{{- if $value }}
remote.storage.s3.{{ $name }}={{ $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $value := .Values.settings }}
{{- if not (include "barnabas.isSecretSetting" $name) }}
{{ $name }}={{ include "barnabas.settingValue" $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* A value as it stands in a properties file. Without toJson, Helm would print a large number with an exponent. */}}
{{- define "barnabas.settingValue" -}}
{{- if kindIs "string" . -}}
{{ . | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}
{{- else -}}
{{ toJson . }}
{{- end -}}
{{- end }}

{{/* Not empty for the name of a setting of the type password, with or without a prefix such as that of a listener. */}}
{{- define "barnabas.isSecretSetting" -}}
{{ regexFind "(password|passphrase|secret|\\.key|jaas\\.config|user\\.info|scram\\.users|certificates|certificate\\.chain)$" . }}
{{- end }}

{{/* The data of a Secret that gives a node its secret settings as the image's environment variables. */}}
{{- define "barnabas.secretSettings" -}}
{{- $data := dict -}}
{{- range $name, $value := .Values.settings -}}
{{- if include "barnabas.isSecretSetting" $name -}}
{{- $variable := $name | replace "_" "__" | replace "-" "___" | replace "." "_" | upper | print "KAFKA_CFG_" -}}
{{- $_ := set $data $variable (include "barnabas.settingValue" $value | b64enc) -}}
{{- end -}}
{{- end -}}
{{- toJson $data -}}
{{- end }}

{{/* The given settings that only a new cluster takes from the nodes' file, as NAME=VALUE with spaces between them. */}}
{{- define "barnabas.clusterSettings" -}}
{{- $given := list -}}
{{- range $name, $value := pick .Values.settings "min.insync.replicas" "unclean.leader.election.enable" -}}
{{- $given = append $given (printf "%s=%s" $name (include "barnabas.settingValue" $value | trim)) -}}
{{- end -}}
{{- join " " $given -}}
{{- end }}

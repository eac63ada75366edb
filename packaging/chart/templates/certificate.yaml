{{- $name := include "barnabas.name" . }}
{{- if and (include "barnabas.tlsSecret" .) .Values.tls.issuerRef }}
{{- $ids := until (int .Values.nodes) | toStrings }}
{{- $names := list }}
{{- $addresses := list }}
{{- if or .Values.clients.tls .Values.internal.tls }}
{{- $names = list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) }}
{{- range $ids }}
{{- $names = append $names (printf "%s-%s.%s.svc" $name . $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- with .Values.external }}
{{- if and .enabled .tls (regexMatch "^[0-9.]+$" .host) }}
{{- $addresses = list .host }}
{{- else if and .enabled .tls }}
{{- range prepend $ids "bootstrap" }}
{{- $names = append $names (replace "{id}" . $.Values.external.host) }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  secretName: {{ include "barnabas.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth]
  dnsNames: {{ uniq $names | toJson }}
  ipAddresses: {{ toJson $addresses }}
{{- end }}

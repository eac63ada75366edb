{{- $name := include "barnabas.name" . }}
{{- if and (include "barnabas.tlsSecret" .) .Values.tls.issuerRef }}
{{- $ids := until (int .Values.nodes) | toStrings }}
{{- $all := list }}
{{- if or .Values.clients.tls .Values.internal.tls }}
{{- $all = list $name (printf "%s.%s" $name .Release.Namespace) }}
{{- $services := list $name }}
{{- range $ids }}
{{- $services = append $services (printf "%s-%s" $name .) }}
{{- end }}
{{- range $service := $services }}
{{- $all = append $all (printf "%s.%s.svc" $service $.Release.Namespace) }}
{{- with dig "clusterDomain" "cluster.local" $.Values.tls }}
{{- $all = append $all (printf "%s.%s.svc.%s" $service $.Release.Namespace .) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.external.enabled .Values.external.tls }}
{{- range prepend $ids "bootstrap" }}
{{- $all = append $all (replace "{id}" . $.Values.external.host) }}
{{- end }}
{{- end }}
{{- $names := list }}
{{- $addresses := list }}
{{- $commonName := "" }}
{{- range concat $all (.Values.tls.extraNames | default list) | uniq }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- if and (not $commonName) (le (len .) 64) }}{{ $commonName = . }}{{ end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  secretName: {{ include "barnabas.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth]
  {{- /* Java refuses a self-signed certificate without a subject. ACME accepts only one of the names as the common name, of up to 64 bytes. */}}
  {{- with $commonName }}
  commonName: {{ quote . }}
  {{- else }}
  subject: {organizations: [{{ $name }}]}
  {{- end }}
  dnsNames: {{ toJson $names }}
  ipAddresses: {{ toJson $addresses }}
{{- end }}

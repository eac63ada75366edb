{{- define "barnabas.name" -}}
{{- $name := contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) -}}
{{- $name | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{/* Selects all pods of the release: the nodes, the hooks and the test. */}}
{{- define "barnabas.releaseSelector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "barnabas.nodeSelector" -}}
{{ include "barnabas.releaseSelector" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "barnabas.labels" -}}
{{ include "barnabas.releaseSelector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The security protocol for a map with tls and authentication. */}}
{{- define "barnabas.protocol" -}}
{{ if .authentication }}SASL_{{ end }}{{ .tls | ternary "SSL" "PLAINTEXT" }}
{{- end }}

{{- define "barnabas.internalProtocol" -}}
{{ include "barnabas.protocol" (dict "tls" .Values.internal.tls "authentication" true) }}
{{- end }}

{{- define "barnabas.internalSecret" -}}
{{ .Values.internal.secretName | default (printf "%s-internal" (include "barnabas.name" .)) }}
{{- end }}

{{/* The Secret with the certificate. Empty if no listener has TLS. */}}
{{- define "barnabas.tlsSecret" -}}
{{- with .Values -}}
{{- if or .clients.tls .internal.tls (and .external.enabled .external.tls) -}}
{{- if eq (empty .tls.secretName) (empty .tls.issuerRef) -}}
{{- fail "A listener has TLS, so set either tls.secretName or tls.issuerRef." -}}
{{- end -}}
{{- .tls.secretName | default (printf "%s-tls" (include "barnabas.name" $)) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* What the specs of all pods have in common. */}}
{{- define "barnabas.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* What all containers have in common. It ends within the list env. */}}
{{- define "barnabas.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  - {name: NAME, value: {{ include "barnabas.name" . }}}
  - {name: DOMAIN, value: {{ .Release.Namespace }}.svc}
  - {name: VOTERS, value: "{{ .Values.voters }}"}
  - {name: INTERNAL_PROTOCOL, value: {{ include "barnabas.internalProtocol" . }}}
  - {name: BARNABAS_CLIENT_CONFIG, value: /tmp/admin.properties}
{{- end }}

{{/* The pod of a hook, for a list of the root context, the script's name and users. */}}
{{- define "barnabas.hookPod" -}}
{{- $ := index . 0 -}}
{{- $script := index . 1 -}}
{{- $users := index . 2 -}}
{{ include "barnabas.pod" $ }}
restartPolicy: Never
containers:
  - name: {{ $script }}
    {{- include "barnabas.container" $ | nindent 4 }}
      - {name: NODES, value: "{{ $.Values.nodes }}"}
    command:
      - bash
      - -euc
      - |
        {{- $.Files.Get "scripts/common.sh" | nindent 8 }}
        {{- $.Files.Get (printf "scripts/%s.sh" $script) | nindent 8 }}
      - {{ $script }}
      {{- range $users }}
      - {{ quote .name }}
      {{- end }}
    resources:
      requests: {cpu: 250m, memory: 128Mi}
      limits: {memory: 512Mi}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      - {name: secrets, mountPath: /etc/barnabas}
volumes:
  - {name: tmp, emptyDir: {medium: Memory}}
  - name: secrets
    projected:
      sources:
        - secret:
            name: {{ include "barnabas.internalSecret" $ | quote }}
            optional: {{ eq $script "check-upgrade" }}
            items: [{key: password, path: internal/password}]
        {{- if $.Values.internal.tls }}
        - secret:
            name: {{ include "barnabas.tlsSecret" $ | quote }}
            optional: {{ eq $script "check-upgrade" }}
            items: [{key: ca.crt, path: tls/ca.crt}]
        {{- end }}
        {{- range $users }}
        - secret:
            name: {{ quote .secretName }}
            items: [{key: {{ .key | default "password" | quote }}, path: "users/{{ .name }}"}]
        {{- end }}
{{- end }}

{{- define "barnabas.hookLabels" -}}
{{ include "barnabas.releaseSelector" . }}
app.kubernetes.io/component: hook
{{- with .Values.podLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

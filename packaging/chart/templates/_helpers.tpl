{{/*
With --reuse-values, Helm takes the defaults of the installed chart instead of values.yaml. So the templates must not expect the values
that the schema does not require.
*/}}

{{- define "barnabas.longName" -}}
{{ contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) }}
{{- end }}

{{/* The prefix of all objects' names, in a form that Services allow. It names the volumes, so it must stay the same for a release. */}}
{{- define "barnabas.name" -}}
{{ include "barnabas.longName" . | replace "." "-" | trunc 45 | trimSuffix "-" }}
{{- end }}

{{/* The number that a Kubernetes quantity stands for, such as 0.5 for 500m. */}}
{{- define "barnabas.quantity" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 -}}
{{- $units = merge $units (dict "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624) -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
{{- mulf (trimSuffix $unit (toString .) | float64) (get $units $unit | default 1) -}}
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

{{/* The names that a node advertises for its listeners with TLS, with spaces between them. {id} stands for the node.id. */}}
{{- define "barnabas.tlsNames" -}}
{{- $names := list -}}
{{- if or .Values.clients.tls .Values.internal.tls -}}
{{- $names = append $names (printf "%s-{id}.%s.svc" (include "barnabas.name" .) .Release.Namespace) -}}
{{- end -}}
{{- if and .Values.external.enabled .Values.external.tls -}}
{{- $names = append $names .Values.external.host -}}
{{- end -}}
{{- join " " $names -}}
{{- end }}

{{/*
Annotations that restart the pods when the rack of a running node changes, but not when a new node gets its rack. The voters always run.
Whether another node runs is known only from the installed release.
*/}}
{{- define "barnabas.rackAnnotations" -}}
{{- $name := include "barnabas.name" . -}}
{{- $racks := .Values.racks.byNode -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-racks") | dig "data" dict -}}
{{- $revision := dig "spec" "template" "metadata" "annotations" "barnabas/racks-revision" "" $installed -}}
{{- range $id := until (int (min .Values.nodes (dig "spec" "replicas" 0 $installed))) | toStrings -}}
{{- if ne (get $racks $id) (get $before $id) }}{{ $revision = toString $.Release.Revision }}{{ end -}}
{{- end -}}
{{- $ofVoters := list -}}
{{- range until (int .Values.voters) | toStrings }}{{ $ofVoters = append $ofVoters (get $racks .) }}{{ end -}}
barnabas/racks-of-voters: {{ join " " $ofVoters | quote }}
{{- with $revision }}
barnabas/racks-revision: {{ quote . }}
{{- end }}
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
{{- $image := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
image: {{ list $image .Values.image.digest | compact | join "@" | quote }}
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

{{/* The arguments of barnabas apply. Empty if the release has no file. */}}
{{- define "barnabas.applyOptions" -}}
{{- with .Values.apply | default dict -}}
{{- if .file -}}
/etc/barnabas/apply/apply.yaml{{ if .allowDataLoss }} --allow-data-loss{{ end }}{{ with .throttle }} --throttle {{ . }}{{ end }}
{{- end -}}
{{- end -}}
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
      {{- if eq $script "configure" }}
      - {name: CLUSTER_SETTINGS, value: {{ include "barnabas.clusterSettings" $ | quote }}}
      - {name: APPLY_OPTIONS, value: {{ include "barnabas.applyOptions" $ | quote }}}
      {{- end }}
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
        {{- if and (eq $script "configure") (include "barnabas.applyOptions" $) }}
        - configMap:
            name: {{ include "barnabas.name" $ }}-apply
            items:
              - {key: apply.yaml, path: apply/apply.yaml}
              {{- range $file, $_ := $.Values.apply.schemas }}
              - {key: {{ quote $file }}, path: "apply/{{ $file }}"}
              {{- end }}
        {{- end }}
{{- end }}

{{- define "barnabas.hookLabels" -}}
{{ include "barnabas.releaseSelector" . }}
app.kubernetes.io/component: hook
{{- with .Values.podLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "barnabas.hookAnnotations" -}}
{{ mergeOverwrite (deepCopy .Values.podAnnotations) (.Values.hooks | default dict | dig "podAnnotations" dict) | toYaml }}
{{- end }}

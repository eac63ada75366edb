{{- define "barnabas.internalValues" -}}
internal.tls={{ .Values.internal.tls }},internal.secretName={{ .Values.internal.secretName }}
{{- end }}

{{/* Refuses values that do not fit each other, the installed release, or the volumes of an earlier one. */}}
{{- define "barnabas.checkValues" -}}
{{- $name := include "barnabas.name" . -}}
{{- if lt (int .Values.nodes) (int .Values.voters) -}}
{{- fail (printf "nodes must be at least voters, which is %v." .Values.voters) -}}
{{- end -}}
{{- if and .Values.schemaRegistry.enabled (not .Values.clients.authentication) -}}
{{- fail "The schema registry takes only users of the cluster, so set clients.authentication." -}}
{{- end -}}

{{- $internal := include "barnabas.internalValues" . -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "barnabas/internal" $internal -}}
{{- if ne $installed $internal -}}
{{- fail (printf "The release has %s. Old and new pods would form no quorum, so uninstall it to change these values." $installed) -}}
{{- end -}}

{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) -}}
{{- $voters := dig "metadata" "annotations" "barnabas/voters" (toString .Values.voters) $claim -}}
{{- if ne $voters (toString .Values.voters) -}}
{{- fail (printf "The volumes belong to a cluster with voters=%s. That value cannot change." $voters) -}}
{{- end -}}

{{- $next := printf "data-%s-%v" $name .Values.nodes -}}
{{- if and .Release.IsInstall (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $next) -}}
{{- fail (printf "The volume %s may have replicas. Set nodes as in the earlier release, or delete that claim if its broker was drained." $next) -}}
{{- end -}}
{{- end }}

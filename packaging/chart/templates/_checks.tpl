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
{{- if and .Values.acls.authorizer (not .Values.acls.enabled) -}}
{{- fail "acls.authorizer would decide nothing, so set acls.enabled." -}}
{{- end -}}
{{- range $resource, $request := .Values.resources | default dict | dig "requests" dict -}}
{{- $limit := get ($.Values.resources.limits | default dict) $resource -}}
{{- if and $limit (gt (include "barnabas.quantity" $request | float64) (include "barnabas.quantity" $limit | float64)) -}}
{{- fail (printf "resources.requests.%s is %v, so raise resources.limits.%s, which is %v." $resource $request $resource $limit) -}}
{{- end -}}
{{- end -}}

{{- $statefulSet := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) -}}
{{- $owner := $statefulSet | default $claim | dig "metadata" "labels" "app.kubernetes.io/instance" .Release.Name -}}
{{- if and (ne $owner .Release.Name) (ne $name (include "barnabas.longName" .)) -}}
{{- fail (printf "The objects of this release would be named %s, like those of the release %s. Choose another name." $name $owner) -}}
{{- end -}}

{{- $internal := include "barnabas.internalValues" . -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-fixed") | dig "data" "internal" $internal -}}
{{- $installed = dig "metadata" "annotations" "barnabas/internal" $installed $statefulSet -}}
{{- if ne $installed $internal -}}
{{- fail (printf "The release has %s. Old and new pods would form no quorum, so uninstall it to change these values." $installed) -}}
{{- end -}}

{{- range dig "spec" "volumeClaimTemplates" list $statefulSet -}}
{{- $size := .spec.resources.requests.storage -}}
{{- $class := .spec.storageClassName | default "" -}}
{{- $isSameSize := eq (include "barnabas.quantity" $size | float64 | ceil) (include "barnabas.quantity" $.Values.storage.size | float64 | ceil) -}}
{{- if not (and $isSameSize (eq $class $.Values.storage.className)) -}}
{{- $problem := printf "The StatefulSet has storage.size=%s and storage.className=%q, which Kubernetes cannot change." $size $class -}}
{{- $command := printf "kubectl delete statefulset --namespace %s %s --cascade=orphan" $.Release.Namespace $name -}}
{{- fail (printf "%s Run this command, which leaves the pods running, and repeat the upgrade: %s" $problem $command) -}}
{{- end -}}
{{- end -}}

{{- $voters := dig "metadata" "annotations" "barnabas/voters" (toString .Values.voters) $claim -}}
{{- if ne $voters (toString .Values.voters) -}}
{{- fail (printf "The volumes belong to a cluster with voters=%s. That value cannot change." $voters) -}}
{{- end -}}

{{- $next := printf "data-%s-%v" $name .Values.nodes -}}
{{- if and .Release.IsInstall (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $next) -}}
{{- fail (printf "The volume %s may have replicas. Set nodes as in the earlier release, or delete that claim if its broker was drained." $next) -}}
{{- end -}}
{{- end }}

{{- $name := include "barnabas.name" . -}}
# The racks by node.id. They are not part of the pod template, so that the rack of a new node restarts no other pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-racks
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
data: {{ toJson .Values.racks.byNode }}
---
# Argo CD renders the chart without access to the cluster, so the chart cannot refuse a change of these values. The API server refuses it
# here, and the earlier wave keeps Argo CD from applying the other objects.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-fixed
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
immutable: true
data:
  internal: {{ include "barnabas.internalValues" . | quote }}
  voters: "{{ .Values.voters }}"
{{- if include "barnabas.applyOptions" . }}
---
# Only the Job after an installation or an upgrade reads these files, so a change restarts no node.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-apply
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
data: {{ merge (dict "apply.yaml" .Values.apply.file) (.Values.apply.schemas | default dict) | toJson }}
{{- end }}

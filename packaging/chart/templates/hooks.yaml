{{- $name := include "barnabas.name" . -}}
{{- if .Values.hooks | default dict | dig "checkUpgrade" true }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check-upgrade
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels: {{- include "barnabas.hookLabels" . | nindent 8 }}
      annotations: {{- include "barnabas.hookAnnotations" . | nindent 8 }}
    spec: {{- include "barnabas.hookPod" (list . "check-upgrade" list) | nindent 6 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-configure
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ if or .Values.users (include "barnabas.clusterSettings" .) (include "barnabas.applyOptions" .) }}post-install,{{ end }}post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels: {{- include "barnabas.hookLabels" . | nindent 8 }}
      annotations: {{- include "barnabas.hookAnnotations" . | nindent 8 }}
    spec: {{- include "barnabas.hookPod" (list . "configure" .Values.users) | nindent 6 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.hookLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with include "barnabas.hookAnnotations" . | fromYaml }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- include "barnabas.hookPod" (list . "test" list) | nindent 2 }}

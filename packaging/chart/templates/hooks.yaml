{{- $name := include "barnabas.name" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check-upgrade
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
    spec: {{- include "barnabas.hookPod" (list . "check-upgrade" list) | nindent 6 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-configure
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ if .Values.users }}post-install,{{ end }}post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels: {{- include "barnabas.hookLabels" . | nindent 8 }}
    spec: {{- include "barnabas.hookPod" (list . "configure" .Values.users) | nindent 6 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels: {{- include "barnabas.hookLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- include "barnabas.hookPod" (list . "test" list) | nindent 2 }}

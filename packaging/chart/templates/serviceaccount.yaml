apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "barnabas.name" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false

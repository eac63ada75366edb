{{- if not .Values.internal.secretName }}
{{- $name := include "barnabas.internalSecret" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    # The pods of an uninstalled release may still run when the next one starts.
    helm.sh/resource-policy: keep
{{- /* A tool that renders the chart without asking the cluster gets another password each time. That must not reach the pods. */}}
immutable: true
data:
  password: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "password" (randAlphaNum 32 | b64enc) }}
{{- end }}
---
# The secret ones among the settings. It exists also without any, because pods of the previous revision may still refer to it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "barnabas.name" . }}-settings
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
data: {{ include "barnabas.secretSettings" . }}

{{- if not .Values.internal.secretName }}
{{- $name := include "barnabas.internalSecret" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    # The pods of an uninstalled release may still run when the next one starts.
    helm.sh/resource-policy: keep
{{- /* A tool that renders the chart without asking the cluster gets another password each time. That must not reach the pods. */}}
immutable: true
data:
  password: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "password" (randAlphaNum 32 | b64enc) }}
{{- end }}

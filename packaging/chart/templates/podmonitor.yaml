{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "barnabas.name" . }}
  labels:
    {{- include "barnabas.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # The alert rules and the dashboard expect the job "barnabas".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "barnabas.nodeSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - {port: http-metrics, path: /metrics}
{{- end }}

{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "barnabas.name" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "barnabas.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # The alert rules and the dashboard expect the job "barnabas".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "barnabas.nodeSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http-metrics
      path: /metrics
      # The alert rules tell releases apart by these two labels.
      relabelings:
        - {action: replace, targetLabel: namespace, replacement: {{ quote .Release.Namespace }}}
        - {action: replace, targetLabel: cluster, replacement: {{ include "barnabas.name" . | quote }}}
{{- end }}

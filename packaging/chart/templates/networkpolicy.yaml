{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "barnabas.name" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "barnabas.nodeSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "barnabas.releaseSelector" . | nindent 14 }}
    - ports:
        - port: 9092
        # Istio's ambient mode delivers all connections through this port.
        - port: 15008
        {{- if .Values.schemaRegistry.enabled }}
        - port: 8081
        {{- end }}
      {{- with .Values.networkPolicy.clientsFrom }}
      from: {{ toJson . }}
      {{- end }}
    - ports:
        - port: 9404
      {{- with .Values.networkPolicy.metricsFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- if .Values.external.enabled }}
    - ports:
        - port: 9095
    {{- end }}
{{- end }}

{{- $name := include "barnabas.name" . -}}
# The bootstrap address of clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  selector: {{- include "barnabas.nodeSelector" . | nindent 4 }}
  ports:
    - {name: tcp-clients, port: 9092}
    {{- if .Values.schemaRegistry.enabled }}
    - {name: tcp-schemas, port: 8081}
    {{- end }}
---
# Lists the pods, so that one that stops can find the others.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-pods
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "barnabas.nodeSelector" . | nindent 4 }}
  ports:
    - {name: tcp-stopping, port: 9096}
{{- range until (int .Values.nodes) }}
---
# A node's address. A pod's own changes with each restart, and DNS caches would keep the old one for up to a minute.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ . }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ . }}
  ports:
    - {name: tcp-clients, port: 9092}
    - {name: tcp-controller, port: 9093}
    - {name: tcp-internal, port: 9094}
    - {name: http-metrics, port: 9404}
{{- end }}

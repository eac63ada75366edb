{{- $name := include "barnabas.name" . }}
{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- if not $external.host }}
{{- fail "Set external.host to the name or address at which clients outside reach the brokers." }}
{{- end }}
{{- if and (ne $external.type "NodePort") (not (contains "{id}" $external.host)) }}
{{- fail "Each broker needs a name of its own, so external.host must contain {id}." }}
{{- end }}
{{- range list "sourceRanges" "loadBalancerClass" }}
{{- if and (get $external .) (ne $external.type "LoadBalancer") }}
{{- fail (printf "Kubernetes applies external.%s only to load balancers. Remove it, or set external.type to LoadBalancer." .) }}
{{- end }}
{{- end }}
{{- if and $external.externalTrafficPolicy (eq $external.type "ClusterIP") }}
{{- fail "Kubernetes applies external.externalTrafficPolicy only to NodePort and LoadBalancer. Remove it." }}
{{- end }}
{{- range $index, $id := prepend (until (int .Values.nodes)) "bootstrap" | toStrings }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external-{{ $id }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
  annotations: {{ toJson $external.annotations | replace "{id}" $id }}
spec:
  type: {{ $external.type }}
  {{- if eq $id "bootstrap" }}
  selector: {{- include "barnabas.nodeSelector" $ | nindent 4 }}
  {{- else }}
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}
  {{- end }}
  {{- with $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- with $external.loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with $external.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  ports:
    - name: tcp-external
      port: {{ $external.port }}
      targetPort: 9095
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.port $index }}
      {{- end }}
{{- end }}
{{- end }}

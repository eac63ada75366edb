{{- $name := include "barnabas.name" . }}
{{- $tlsSecret := include "barnabas.tlsSecret" . }}
{{- include "barnabas.checkValues" . }}
{{- /* The pods' files are annotations. A ConfigMap would also change for the old pods, which may restart before an update has proved good. */}}
{{- $files := dict "server.properties" (include "barnabas.settings" .) }}
{{- range list "common.sh" "start.sh" "stop.sh" }}
{{- $_ := set $files . ($.Files.Get (print "scripts/" .)) }}
{{- end }}
{{- range $id, $rack := .Values.racks.byNode }}
{{- $_ := set $files (print "rack-" $id) $rack }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    barnabas/internal: {{ include "barnabas.internalValues" . | quote }}
spec:
  replicas: {{ .Values.nodes }}
  serviceName: {{ $name }}-pods
  # A new cluster needs all voters at once. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "barnabas.nodeSelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "barnabas.nodeSelector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        {{- range $file, $text := $files }}
        files.barnabas/{{ $file }}: {{ toJson $text }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "barnabas.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds 120 }}
      affinity: {{ toJson .Values.affinity }}
      topologySpreadConstraints:
        {{- range $key, $action := dict "kubernetes.io/hostname" .Values.spread.machines "topology.kubernetes.io/zone" .Values.spread.zones }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $action }}
          labelSelector:
            matchLabels: {{- include "barnabas.nodeSelector" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: barnabas
          {{- include "barnabas.container" . | nindent 10 }}
            - {name: STOP_WAIT_SECONDS, value: "{{ int .Values.stopWaitSeconds }}"}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- if .Values.racks.fromZones }}
            - {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- end }}
            {{- if .Values.external.enabled }}
            - {name: EXTERNAL_TYPE, value: {{ .Values.external.type }}}
            - {name: EXTERNAL_HOST, value: {{ quote .Values.external.host }}}
            - {name: EXTERNAL_PORT, value: "{{ .Values.external.port }}"}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.tieredStorage.secretName }}
          envFrom: [{secretRef: {name: {{ quote . }}}}]
          {{- end }}
          command: [bash, /mnt/shared/config/start.sh]
          lifecycle:
            preStop: {exec: {command: [bash, /mnt/shared/config/stop.sh]}}
          ports:
            - {name: tcp-clients, containerPort: 9092}
            - {name: tcp-controller, containerPort: 9093}
            - {name: tcp-internal, containerPort: 9094}
            {{- if .Values.external.enabled }}
            - {name: tcp-external, containerPort: 9095}
            {{- end }}
            {{- if .Values.schemaRegistry.enabled }}
            - {name: tcp-schemas, containerPort: 8081}
            {{- end }}
            - {name: http-metrics, containerPort: 9404}
          startupProbe: {httpGet: {path: /live, port: http-metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
          livenessProbe: {httpGet: {path: /live, port: http-metrics}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /in-sync, port: http-metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
            - {name: configuration, mountPath: /mnt/shared/config}
            - {name: internal, mountPath: /etc/barnabas/internal}
            {{- if $tlsSecret }}
            - {name: tls, mountPath: /etc/barnabas/tls}
            {{- end }}
      volumes:
        # It holds the password and the private key.
        - {name: tmp, emptyDir: {medium: Memory}}
        - name: configuration
          downwardAPI:
            items:
              {{- range $file, $_ := $files }}
              - {path: {{ $file }}, fieldRef: {fieldPath: "metadata.annotations['files.barnabas/{{ $file }}']"}}
              {{- end }}
        - {name: internal, secret: {secretName: {{ include "barnabas.internalSecret" . | quote }}}}
        {{- if $tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote $tlsSecret }}}}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          barnabas/voters: "{{ .Values.voters }}"
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}

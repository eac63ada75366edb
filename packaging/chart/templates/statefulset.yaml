{{- $name := include "barnabas.name" . }}
{{- $tlsSecret := include "barnabas.tlsSecret" . }}
{{- include "barnabas.checkValues" . }}
{{- /* The pods' files are annotations. A ConfigMap would also change for the old pods, which may restart before an update has proved good. */}}
{{- $files := dict "server.properties" (include "barnabas.settings" .) }}
{{- /* Log shippers copy annotations into each record. So they have no secret settings, and the scripts have no comments there. */}}
{{- range list "common.sh" "start.sh" "stop.sh" "stop-fallback.sh" }}
{{- $_ := set $files . (regexReplaceAll "(?m)^ *(#.*)?\n" ($.Files.Get (print "scripts/" .)) "") }}
{{- end }}
{{- $secretSettings := include "barnabas.secretSettings" . | fromJson }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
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
        {{- include "barnabas.rackAnnotations" . | nindent 8 }}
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
      {{- with .Values.plugins }}
      initContainers:
        {{- range $index, $plugin := . }}
        - name: plugin-{{ $index }}
          image: {{ quote $plugin.image }}
          command: [cp, -RLf, {{ printf "%s/." $plugin.directory | quote }}, /mnt/barnabas-plugins/{{ $index }}]
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources: {{ toJson $.Values.resources }}
          volumeMounts: [{name: barnabas-plugins, mountPath: /mnt/barnabas-plugins}]
        {{- end }}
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
            {{- if and $tlsSecret (dig "awaitNames" true .Values.tls) }}
            - {name: TLS_NAMES, value: {{ include "barnabas.tlsNames" . | quote }}}
            {{- end }}
            {{- with $secretSettings }}
            # Restarts the pods when a secret setting changes.
            - {name: SECRET_SETTINGS_DIGEST, value: {{ toJson . | sha256sum | quote }}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- with list (empty $secretSettings | ternary "" (print $name "-settings")) .Values.tieredStorage.secretName | compact }}
          envFrom:
            {{- range . }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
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
            - {name: racks, mountPath: /etc/barnabas/racks}
            {{- if $tlsSecret }}
            - {name: tls, mountPath: /etc/barnabas/tls}
            {{- end }}
            {{- if (.Values.kerberos).secretName }}
            - {name: kerberos, mountPath: /etc/barnabas/kerberos}
            - {name: kerberos, mountPath: /etc/krb5.conf, subPath: krb5.conf}
            {{- end }}
            {{- range $index, $_ := .Values.plugins }}
            - {name: barnabas-plugins, subPath: "{{ $index }}", mountPath: /opt/barnabas/plugins/chart-{{ $index }}, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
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
        # A rollback to a chart without this ConfigMap deletes it while these pods still exist.
        - {name: racks, configMap: {name: {{ $name }}-racks, optional: true}}
        {{- if $tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote $tlsSecret }}}}
        {{- end }}
        {{- with (.Values.kerberos).secretName }}
        - {name: kerberos, secret: {secretName: {{ quote . }}, items: [{key: keytab, path: keytab}, {key: krb5.conf, path: krb5.conf}]}}
        {{- end }}
        {{- if .Values.plugins }}
        - {name: barnabas-plugins, emptyDir: {}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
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

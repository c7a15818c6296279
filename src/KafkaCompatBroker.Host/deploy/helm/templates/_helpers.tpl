{{- define "kafka.selector" -}}
app.kubernetes.io/name: kafka-compat-broker, app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "kafka.service" }}{{ .Release.Name }}.{{ .Release.Namespace }}.svc{{ end }}
{{- define "kafka.podDomain" }}{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc{{ end }}
{{- define "kafka.passwordSecret" }}{{ .Values.auth.existingSecret | default (print .Release.Name "-passwords") }}{{ end }}
{{- define "kafka.tlsSecret" }}{{ .Values.tls.existingSecret | default (print .Release.Name "-tls") }}{{ end }}

{{- define "kafka.clusterId" -}}
{{ .Values.clusterId | default (print (include "kafka.service" . | sha256sum | trunc 21) "A") }}
{{- end }}

{{- /* The users of the listeners for clients, separated by blanks. */}}
{{- define "kafka.users" -}}
{{ concat (list "admin") (ternary (list "metrics") list .Values.serviceMonitor.enabled) .Values.auth.users | uniq | join " " }}
{{- end }}

{{- /* The properties of an S3 store, for tiering and for the backup. */}}
{{- define "kafka.store" -}}
{{- with .region }}
storage.s3.region: {{ quote . }}
{{- end }}
{{- with .endpoint }}
storage.s3.endpoint.url: {{ quote . }}
storage.s3.path.style.access.enabled: true
{{- end }}
{{- end }}

{{- /* A map as a properties file. JSON keeps large numbers from becoming 8.64e+07. */}}
{{- define "kafka.propertiesFile" -}}
{{- range $name, $value := . }}
{{ $name }}={{ kindIs "string" $value | ternary (toString $value | replace "\\" "\\\\" | replace "\n" "\\n") (toJson $value) }}
{{- end }}
{{- end }}

{{- /* What all pods have in common. */}}
{{- define "kafka.pod" -}}
# Links to services are variables such as KAFKA_PORT, which would be taken for properties.
enableServiceLinks: false
automountServiceAccountToken: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- /* What all containers have in common. It ends within the list of mounts, so that more can follow. */}}
{{- define "kafka.container" -}}
image: {{ quote .Values.image }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
terminationMessagePolicy: FallbackToLogsOnError
volumeMounts:
  - { name: config, mountPath: /mnt/shared/config }
  - { name: config, mountPath: /usr/local/bin/kafka-admin, subPath: kafka-admin }
  - { name: passwords, mountPath: /etc/kafka/passwords }
  - { name: tls, mountPath: /etc/kafka/tls }
{{- end }}

{{- /* The voters' own names, because they also resolve while no pod is ready. */}}
{{- define "kafka.bootstrapServers" -}}
{{- range $id := until (int .Values.controllers) -}}
{{ if $id }},{{ end }}{{ $.Release.Name }}-{{ $id }}.{{ include "kafka.podDomain" $ }}:9092
{{- end }}
{{- end }}

{{- /* A pod that runs tools as the administrator. It ends within its container, so that the command can follow. */}}
{{- define "kafka.toolPod" -}}
{{ include "kafka.pod" . }}
restartPolicy: Never
# Optional, because Argo CD runs the check before an upgrade also before it has made these.
volumes:
  - { name: config, configMap: { name: {{ .Release.Name }}-config, defaultMode: 0555, optional: true } }
  - name: passwords
    secret: { secretName: {{ include "kafka.passwordSecret" . }}, items: [{ key: admin, path: admin }], optional: true }
  - name: tls
    secret: { secretName: {{ include "kafka.tlsSecret" . }}, items: [{ key: ca.crt, path: ca.crt }], optional: true }
containers:
  - name: tool
    {{- include "kafka.container" . | nindent 4 }}
    resources: { requests: { cpu: 100m, memory: 256Mi } }
    env: [{ name: BOOTSTRAP_SERVERS, value: {{ include "kafka.bootstrapServers" . | quote }} }]
{{- end }}

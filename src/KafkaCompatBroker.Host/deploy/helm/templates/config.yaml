{{- $name := include "kafka.name" . -}}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}-config, labels: {{ include "kafka.labels" . }} }
data:
  server.properties: |
    {{- include "kafka.serverProperties" . | trim | nindent 4 }}
  admin.properties: |
    {{- include "kafka.propertiesFile" (include "kafka.commonProperties" . | fromYaml) | trim | nindent 4 }}
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config={{ include "kafka.login" (dict "as" "admin") }}
  backup.properties: |
    {{- include "kafka.propertiesFile" (include "kafka.store" .Values.backup | fromYaml) | trim | nindent 4 }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
---
# It outlives the release as the volumes do. With other voters, empty pods could begin a second cluster beside the one on them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-identity
  labels: {{ include "kafka.labels" . }}
  annotations: { helm.sh/resource-policy: keep }
data: { controllers: {{ quote .Values.controllers }}, clusterId: {{ include "kafka.clusterId" . | quote }} }

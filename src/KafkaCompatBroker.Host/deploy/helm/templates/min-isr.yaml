{{- /* The min.insync.replicas of the first start becomes the cluster's default, which wins over the file. So a change must be sent. */}}
{{- $name := include "kafka.name" . }}
{{- $pattern := `(?m)^min\.insync\.replicas=\d+` }}
{{- $stored := dig "data" "server.properties" "" (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-config")) }}
{{- $wanted := regexFind $pattern (include "kafka.serverProperties" .) }}
{{- /* With a minimum of 2, topics that have two replicas would stop with either pod. */}}
{{- $wasSingle := contains "default.replication.factor=1" $stored }}
{{- $isSafe := or $wasSingle (hasKey (.Values.properties | default dict) "min.insync.replicas") }}
{{- if and $stored $isSafe (ne $wanted (regexFind $pattern $stored)) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-min-isr
  labels: {{ include "kafka.labels" . }}
  annotations: { {{ include "kafka.hook" "post-upgrade" }} }
spec:
  ttlSecondsAfterFinished: 600
  template:
    metadata: { labels: {{ include "kafka.podLabels" . }} }
    spec:
      {{- include "kafka.toolPod" . | nindent 6 }}
          command: [kafka-admin, configs, --alter, --broker-defaults, --add-config, {{ $wanted }}]
{{- end }}

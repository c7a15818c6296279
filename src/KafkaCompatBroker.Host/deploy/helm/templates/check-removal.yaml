{{- $name := include "kafka.name" . -}}
# Stops an upgrade or a rollback that would remove the pod of a broker that is in use.
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check-removal
  labels: {{ include "kafka.labels" . }}
  annotations: { {{ include "kafka.hook" "pre-upgrade,pre-rollback" }} }
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
  template:
    metadata: { labels: {{ include "kafka.podLabels" . }} }
    spec:
      {{- include "kafka.toolPod" . | nindent 6 }}
          command:
            - sh
            - -c
            - |
              {{- if le (int $running) (int .Values.replicas) }}
              # A rollback and Argo CD cannot look at the StatefulSet. The first pod that would go has a name if it runs.
              getent hosts {{ $name }}-{{ .Values.replicas }}.{{ include "kafka.podDomain" . }} || exit 0
              {{- end }}
              /mnt/shared/config/check-removal {{ .Values.replicas }}

{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ .Release.Name }}, labels: {{ toJson .Values.serviceMonitor.labels }} }
spec:
  selector: { matchLabels: { {{ include "kafka.selector" . }} } }
  endpoints:
    - port: https
      scheme: https
      interval: 15s
      tlsConfig:
        serverName: {{ include "kafka.service" . }}
        ca: { secret: { name: {{ include "kafka.tlsSecret" . }}, key: ca.crt } }
      basicAuth:
        username: { name: {{ .Release.Name }}-metrics-user, key: name }
        password: { name: {{ include "kafka.passwordSecret" . }}, key: metrics }
      # The labels by which the dashboards of Grafana, Strimzi and Confluent choose a cluster and a node.
      relabelings:
        - { targetLabel: job, replacement: kafka }
        - { targetLabel: env, replacement: {{ quote .Release.Namespace }} }
        - { targetLabel: kafka_cluster, replacement: {{ .Release.Name }} }
        - { targetLabel: strimzi_io_cluster, replacement: {{ .Release.Name }} }
        - { targetLabel: strimzi_io_name, replacement: {{ .Release.Name }}-kafka }
        - targetLabel: kubernetes_pod_name
          sourceLabels: [__meta_kubernetes_pod_name]
          regex: .*-(\d+)
          replacement: {{ .Release.Name }}-kafka-$1
---
# A ServiceMonitor takes the name of its user only from a Secret.
apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }}-metrics-user }
data: { name: {{ b64enc "metrics" }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-allow-metrics
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  ttlSecondsAfterFinished: 600
  template:
    spec:
      {{- include "kafka.toolPod" . | nindent 6 }}
          command: [kafka-admin, acls, --add, --allow-principal, "User:metrics", --operation, Describe, --cluster]
{{- end }}

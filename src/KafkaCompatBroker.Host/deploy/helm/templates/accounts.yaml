{{- $name := include "kafka.name" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{ include "kafka.labels" . }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
{{- if .Values.rackLabel }}
{{- $role := printf "%s:%s:read-nodes" .Release.Namespace $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ quote $role }}, labels: {{ include "kafka.labels" . }} }
rules: [{ apiGroups: [""], resources: [nodes], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ quote $role }}, labels: {{ include "kafka.labels" . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }} }]
{{- end }}

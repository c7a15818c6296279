apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ .Release.Name }}, annotations: {{ toJson .Values.serviceAccountAnnotations }} }
{{- if .Values.rackLabel }}
{{- $name := printf "%s:%s:read-nodes" .Release.Namespace .Release.Name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ quote $name }} }
rules: [{ apiGroups: [""], resources: [nodes], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ quote $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }} }
subjects: [{ kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ quote .Release.Namespace }} }]
{{- end }}

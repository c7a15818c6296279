{{- if .Values.refuseScaleDown }}
{{- $name := include "kafka.name" . }}
{{- $policy := printf "%s.%s.scale-down" .Release.Namespace $name }}
# kubectl scale runs no hook. It writes to a subresource that Helm does not use, so Helm can still remove a pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: {{ $policy }}, labels: {{ include "kafka.labels" . }} }
spec:
  matchConstraints:
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} } }
    resourceRules:
      - { apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets/scale], resourceNames: [{{ $name }}] }
  validations:
    - expression: object.spec.?replicas.orValue(0) >= oldObject.spec.?replicas.orValue(0)
      message: Lower the value replicas with helm upgrade, which checks that the brokers have been decommissioned.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: {{ $policy }}, labels: {{ include "kafka.labels" . }} }
spec: { policyName: {{ $policy }}, validationActions: [Deny] }
{{- end }}

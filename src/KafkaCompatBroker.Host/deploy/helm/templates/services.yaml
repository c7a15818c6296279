apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }} }
spec:
  selector: { {{ include "kafka.selector" . }} }
  # A session of the console is known to one node.
  sessionAffinity: ClientIP
  ports:
    - { name: clients, port: 9092 }
    - { name: https, port: 9404 }
    {{- if .Values.registry.enabled }}
    - { name: registry, port: 8081 }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-nodes, labels: { {{ include "kafka.selector" . }} } }
spec:
  clusterIP: None
  # Nodes become ready by finding each other.
  publishNotReadyAddresses: true
  selector: { {{ include "kafka.selector" . }} }
  ports: [{ name: https, port: 9404 }]
{{- $external := .Values.external }}
{{- range $id := until (ternary 0 (int .Values.replicas) (empty $external.type)) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $id }}-external
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $external.type }}
  # Clients are sent to a broker from the moment it leads a partition, which may be before its next probe.
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $id }} }
  {{- if eq $external.type "NodePort" }}
  ports: [{ name: external, port: 9094, nodePort: {{ add $external.firstNodePort $id }} }]
  {{- else }}
  ports: [{ name: external, port: 9094 }]
  loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
  {{- end }}
{{- end }}

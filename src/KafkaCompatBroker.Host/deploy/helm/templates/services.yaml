{{- $name := include "kafka.name" . -}}
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}, labels: {{ include "kafka.labels" . }} }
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
metadata:
  name: {{ $name }}-nodes
  # The ServiceMonitor must select only this Service, or each node would be scraped twice.
  labels: {{ set (include "kafka.labels" . | fromJson) "kafka-compat-broker/service" "nodes" | toJson }}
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
  name: {{ $name }}-{{ $id }}-external
  labels: {{ include "kafka.labels" $ }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $external.type }}
  # Clients are sent to a broker from the moment it leads a partition, which may be before its next probe.
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }} }
  {{- if eq $external.type "NodePort" }}
  ports: [{ name: external, port: 9094, nodePort: {{ add $external.firstNodePort $id }} }]
  {{- else }}
  ports: [{ name: external, port: 9094 }]
  loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
  {{- end }}
{{- end }}

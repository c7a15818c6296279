# For the Prometheus Operator: scrapes the pods of kubernetes.yaml, with the labels by which the dashboards of Grafana, Strimzi and
# Confluent choose a cluster and a node. The operator adds namespace and container. Add the labels that your Prometheus selects by.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: { name: kafka }
spec:
  selector: { matchLabels: { app: kafka } }
  podMetricsEndpoints:
    - port: http
      interval: 15s
      relabelings:
        - { targetLabel: job, replacement: kafka }
        - { targetLabel: env, replacement: prod }
        - { targetLabel: kafka_cluster, replacement: main }
        - { targetLabel: strimzi_io_cluster, replacement: main }
        - { targetLabel: strimzi_io_name, replacement: main-kafka }
        - { targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name], replacement: main-$1 }

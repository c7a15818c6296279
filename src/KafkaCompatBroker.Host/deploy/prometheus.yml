# Scrapes three nodes. The labels are those by which the dashboards of Grafana, Strimzi and Confluent choose a cluster and a node.
global: { scrape_interval: 15s }
rule_files: [alerts.yml]
scrape_configs:
  - job_name: kafka
    static_configs:
      - targets: ["kafka-1:9404", "kafka-2:9404", "kafka-3:9404"]
        labels: { kafka_cluster: main, env: prod, namespace: kafka, container: kafka, strimzi_io_cluster: main, strimzi_io_name: main-kafka }
    relabel_configs:
      - { source_labels: [__address__], regex: "([^.:]+).*", target_label: kubernetes_pod_name, replacement: main-$1 }

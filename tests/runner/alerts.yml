# Cases for "promtool test rules", with one value a minute. A new pod has a new address, and so new series.
rule_files: [../../src/KafkaCompatBroker.Host/deploy/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy pod is replaced
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="a"}
        values: 1 1 stale
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="b"}
        values: _ _ _ 1x30
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{kafka_cluster="main",instance="b"}
        values: _ _ _ 0x30
      - series: kafka_log_events_total{kafka_cluster="main",instance="b",level="ERROR"}
        values: _ _ _ 0x30
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: all pods are pending
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="a"}
        values: 1 1 stale
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KafkaControllersMissing"}', value: 1 }
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KafkaControllersMissing"}', value: 1 }
          - { labels: '{alertname="KafkaMetricsMissing"}', value: 1 }
  - name: only brokers are scraped
    interval: 1m
    input_series:
      - series: kafka_log_events_total{kafka_cluster="main",instance="a",level="ERROR"}
        values: 0x30
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: an unclean election and an error come before the first scrape of a new pod
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="a"}
        values: 1 1 stale
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="b"}
        values: _ _ 1x30
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{kafka_cluster="main",instance="b"}
        values: _ _ 1x30
      - series: kafka_log_events_total{kafka_cluster="main",instance="b",level="ERROR"}
        values: _ _ 1x30
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="KafkaRecordsLost"}', value: 1 }
          - { labels: '{alertname="KafkaErrorsLogged"}', value: 1 }
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: old counts return after a gap in the scrapes
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{kafka_cluster="main",instance="a"}
        values: 1x60
      - series: kafka_controller_controllerstats_uncleanleaderelections_total{kafka_cluster="main",instance="a"}
        values: 1x20 _x15 1x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 38m
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []
  - name: the first backup of one cluster never starts, another's is done after two hours, and a third has none scheduled
    interval: 30m
    input_series:
      - series: process_start_time_seconds{kafka_cluster="stuck",instance="a",backup="scheduled"}
        values: 1x20 stale
      - series: process_start_time_seconds{kafka_cluster="stuck",instance="b",backup="scheduled"}
        values: _x21 1x40
      - series: process_start_time_seconds{kafka_cluster="done",instance="c",backup="scheduled"}
        values: 1x60
      - series: kafka_backup_age_seconds{kafka_cluster="done",instance="c"}
        values: _x4 60x56
      - series: process_start_time_seconds{kafka_cluster="none",instance="d"}
        values: 1x60
    promql_expr_test:
      - expr: group by (kafka_cluster) (ALERTS{alertname="KafkaBackupMissing",alertstate="firing"})
        eval_time: 25h
        exp_samples: []
      - expr: group by (kafka_cluster) (ALERTS{alertname="KafkaBackupMissing",alertstate="firing"})
        eval_time: 26h5m
        exp_samples:
          - { labels: '{kafka_cluster="stuck"}', value: 1 }

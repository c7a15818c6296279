# One node that keeps old segments in S3. SeaweedFS stands in for S3; its keys are for trying only. Clients: localhost:9092.
name: kafka-tiered

services:
  kafka:
    image: kafka-compat-broker
    pull_policy: never
    read_only: true
    restart: unless-stopped
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data:/var/lib/kafka/data"]
    environment:
      KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE: "true"
      KAFKA_REMOTE_LOG_STORAGE_MANAGER_CLASS_NAME: s3
      KAFKA_RSM_CONFIG_STORAGE_S3_BUCKET_NAME: segments
      # On AWS, replace the next four by KAFKA_RSM_CONFIG_STORAGE_S3_REGION, and give the machine or the pod a role.
      KAFKA_RSM_CONFIG_STORAGE_S3_ENDPOINT_URL: http://s3:8333
      KAFKA_RSM_CONFIG_STORAGE_S3_PATH_STYLE_ACCESS_ENABLED: "true"
      KAFKA_RSM_CONFIG_STORAGE_AWS_ACCESS_KEY_ID: example
      KAFKA_RSM_CONFIG_STORAGE_AWS_SECRET_ACCESS_KEY: example-secret
  # It creates the bucket at the first upload.
  s3:
    image: chrislusf/seaweedfs:4.18
    command: server -s3 -dir=/data -master.telemetry=false -master.volumeSizeLimitMB=1024 -volume.max=64
    restart: unless-stopped
    volumes: ["objects:/data"]
    environment:
      AWS_ACCESS_KEY_ID: example
      AWS_SECRET_ACCESS_KEY: example-secret

volumes:
  data:
  objects:

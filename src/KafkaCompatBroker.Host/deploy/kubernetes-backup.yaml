# An hourly backup of the cluster of kubernetes.yaml into a bucket. Name your image and your bucket, and give it the storage.* properties:
#   kubectl create secret generic kafka-backup --from-file=store.properties
apiVersion: batch/v1
kind: CronJob
metadata: { name: kafka-backup }
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A Job whose pod cannot start would block all later ones.
      activeDeadlineSeconds: 259200
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: backup
              image: kafka-compat-broker
              imagePullPolicy: IfNotPresent
              command: [/opt/kafka/kafka-broker, backup, --record-time]
              args: ["--bootstrap-server=kafka:9092", "--to=s3://BUCKET/kafka", --store-config=/etc/backup/store.properties, --keep=14d]
              resources: { requests: { cpu: 100m, memory: 256Mi } }
              securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
              volumeMounts: [{ name: store, mountPath: /etc/backup, readOnly: true }]
          volumes: [{ name: store, secret: { secretName: kafka-backup } }]

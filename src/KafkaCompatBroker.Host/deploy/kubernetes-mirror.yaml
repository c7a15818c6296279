# Mirrors another cluster into that of kubernetes.yaml. Name your image, and give it the client's properties of the source:
#   kubectl create secret generic kafka-mirror --from-file=source.properties
# Delete this Deployment after mirror promote or mirror stop.
apiVersion: apps/v1
kind: Deployment
metadata: { name: kafka-mirror }
spec:
  replicas: 1
  selector: { matchLabels: { app: kafka-mirror } }
  template:
    metadata: { labels: { app: kafka-mirror } }
    spec:
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: mirror
          image: kafka-compat-broker
          imagePullPolicy: IfNotPresent
          command: [/opt/kafka/kafka-broker, mirror, run]
          args: ["--bootstrap-server=kafka:9092", --source=/etc/mirror/source.properties]
          resources: { requests: { cpu: 100m, memory: 256Mi } }
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: source, mountPath: /etc/mirror, readOnly: true }]
      volumes: [{ name: source, secret: { secretName: kafka-mirror } }]

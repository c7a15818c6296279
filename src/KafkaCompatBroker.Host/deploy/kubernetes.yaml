# Three nodes, each broker and controller, for Kubernetes 1.28 or later. Clients in the cluster: kafka.NAMESPACE.svc:9092.
#
# A rolling restart; each pod goes into maintenance before it stops:
#   kubectl rollout restart statefulset kafka
#
# To add a broker, which gets its share of replicas by itself:
#   kubectl scale statefulset kafka --replicas=4
#
# To remove the last one. Never go below three:
#   kubectl exec kafka-0 -- /opt/kafka/kafka-broker nodes decommission 3 &&
#   kubectl scale statefulset kafka --replicas=3
apiVersion: v1
kind: Service
metadata: { name: kafka }
spec:
  clusterIP: None
  # Nodes become ready by finding each other.
  publishNotReadyAddresses: true
  selector: { app: kafka }
  ports:
    - { name: clients, port: 9092 }
    - { name: http, port: 9404 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: kafka }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: kafka } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kafka }
spec:
  serviceName: kafka
  replicas: 3
  # The first start needs a majority. Updates still go node by node.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: kafka } }
  template:
    metadata: { labels: { app: kafka } }
    spec:
      # Links to services are variables such as KAFKA_UI_PORT, which would be taken for properties.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 360
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: kafka } }
      containers:
        - name: kafka
          image: kafka-compat-broker
          imagePullPolicy: IfNotPresent
          # The first three pods are the controller quorum; further ones are only brokers.
          # A node first waits, a minute at most, until DNS caches have its new address. Else it would lead while nobody can reach it.
          command:
            - sh
            - -c
            - >-
              timeout 60 sh -c 'until getent ahosts "$ADDRESS" | grep -qwF "$POD_IP"; do sleep 1; done';
              [ "$KAFKA_NODE_ID" -lt 3 ] || export KAFKA_PROCESS_ROLES=broker
              KAFKA_LISTENERS="${KAFKA_LISTENERS%,CONTROLLER:*}" KAFKA_ADVERTISED_LISTENERS="${KAFKA_ADVERTISED_LISTENERS%,CONTROLLER:*}";
              exec /etc/kafka/docker/run
          ports: [{ name: http, containerPort: 9404 }]
          env:
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: KAFKA_NODE_ID, valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: ADDRESS, value: "kafka-$(KAFKA_NODE_ID).kafka.$(NAMESPACE).svc" }
            - { name: KAFKA_PROCESS_ROLES, value: "broker,controller" }
            - { name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka:9093,1@kafka-1.kafka:9093,2@kafka-2.kafka:9093" }
            - { name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER }
            - { name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093" }
            - { name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(ADDRESS):9092,CONTROLLER://$(ADDRESS):9093" }
            - { name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log }
            - { name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3" }
            - { name: KAFKA_MIN_INSYNC_REPLICAS, value: "2" }
            - { name: KAFKA_BALANCE_MODE, value: auto }
            # A pod that ended while it waits for the other voters would be held back by Kubernetes when they return.
            - { name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "2147483647" }
            - { name: KAFKA_DELETE_TOPIC_KEEP_MS, value: "86400000" }
          startupProbe: { httpGet: { path: /health/live, port: 9404 }, periodSeconds: 1, failureThreshold: 600 }
          livenessProbe: { httpGet: { path: /health/live, port: 9404 }, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { path: /health/ready, port: 9404 }, periodSeconds: 2 }
          # A node hands over its leaderships, and stays until the others can do without it, five minutes at most.
          lifecycle:
            preStop:
              exec:
                command:
                  - timeout
                  - "300"
                  - sh
                  - -c
                  - >-
                    /opt/kafka/kafka-broker nodes maintenance "$KAFKA_NODE_ID" --until-restart --accept-unavoidable;
                    until /etc/kafka/docker/is-ready 'stoppable?accept=unavoidable'; do sleep 1; done
          resources: { requests: { cpu: 100m, memory: 256Mi } }
          # A node reads its limits only at its start.
          resizePolicy: [{ resourceName: memory, restartPolicy: RestartContainer }]
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /var/lib/kafka/data }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }

{{- if not .Values.skipPropertyCheck }}
# Stops an upgrade whose image refuses its properties. The ConfigMap is still the old one, so the Job brings the script and the file along.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kafka.name" . }}-check-properties
  labels: {{ include "kafka.labels" . }}
  annotations: { {{ include "kafka.hook" "pre-upgrade" }} }
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
  template:
    metadata: { labels: {{ include "kafka.podLabels" . }} }
    spec:
      {{- include "kafka.pod" . | nindent 6 }}
      restartPolicy: Never
      volumes:
        - { name: run, emptyDir: { medium: Memory } }
        {{- include "kafka.items" .Values.volumes | nindent 8 }}
      containers:
        - name: check
          {{- include "kafka.image" . | nindent 10 }}
          resources: {{ include "kafka.jobResources" . }}
          volumeMounts:
            - { name: run, mountPath: /run/kafka }
            - { name: run, mountPath: /etc/kafka/passwords }
            - { name: run, mountPath: /etc/kafka/tls }
            {{- include "kafka.items" .Values.volumeMounts | nindent 12 }}
          command: [bash, -c, {{ .Files.Get "scripts/check-properties" | quote }}]
          {{- with .Values.environmentSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }}, optional: true } }]
          {{- end }}
          env:
            - { name: PROPERTIES, value: {{ include "kafka.serverProperties" . | b64enc }} }
            - { name: ADDRESS, value: {{ include "kafka.name" . }}-0.{{ include "kafka.podDomain" . }} }
            - name: KAFKA_LISTENERS
              value: INTERNAL://:9091,CLIENT://:9092,CONTROLLER://:9093{{ if .Values.external.type }},EXTERNAL://:9094{{ end }}
{{- end }}

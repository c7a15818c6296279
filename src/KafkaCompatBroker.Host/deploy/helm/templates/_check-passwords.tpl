{{- /* A rollback renders nothing: it applies the Secret of its revision. This stops it if that would undo the change of a password. */}}
{{- define "kafka.checkPasswords" -}}
{{- $passwords := last . }}
{{- with first . }}
{{- $name := print (include "kafka.name" .) "-check-passwords" -}}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{ include "kafka.labels" . }}
  annotations: { {{ include "kafka.hook" "pre-rollback" }}, helm.sh/hook-weight: "-1" }
data: {{ toJson $passwords }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{ include "kafka.labels" . }}
  annotations: { {{ include "kafka.hook" "pre-rollback" }} }
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
  template:
    metadata: { labels: {{ include "kafka.podLabels" . }} }
    spec:
      {{- include "kafka.pod" . | nindent 6 }}
      restartPolicy: Never
      volumes:
        - { name: earlier, secret: { secretName: {{ $name }} } }
        - { name: current, secret: { secretName: {{ include "kafka.passwordSecret" . }}, optional: true } }
      containers:
        - name: check
          {{- include "kafka.image" . | nindent 10 }}
          resources: {{ include "kafka.jobResources" . }}
          volumeMounts: [{ name: earlier, mountPath: /run/earlier }, { name: current, mountPath: /run/current }]
          workingDir: /run/earlier
          command:
            - sh
            - -c
            - |
              for user in *; do
                if [ -e "../current/$user" ] && ! cmp -s "$user" "../current/$user"; then
                  echo "Nothing was changed, because $user would get an earlier password back. Go back by an upgrade with the old values."
                  exit 1
                fi
              done
{{- end }}
{{- end }}

{{- $name := include "kafka.name" . -}}
{{- /* What is generated is read back at each upgrade, and outlives the release as the volumes do. */}}
{{- if not .Values.auth.existingSecret }}
{{- $stored := dig "data" dict (lookup "v1" "Secret" .Release.Namespace (include "kafka.passwordSecret" .)) }}
{{- $passwords := dict }}
{{- range print "node " (include "kafka.users" .) | splitList " " }}
  {{- $_ := set $passwords . (get $stored . | default (randAlphaNum 32 | b64enc)) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "kafka.passwordSecret" . }}
  labels: {{ include "kafka.labels" . }}
  annotations: { helm.sh/resource-policy: keep }
data: {{ toJson $passwords }}
{{ include "kafka.checkPasswords" (list . $passwords) }}
{{- end }}

{{- if not .Values.tls.existingSecret }}
{{- $days := 3650 }}
{{- $authority := dict }}
{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-authority") }}
  {{- $authority = buildCustomCert (get .data "tls.crt") (get .data "tls.key") }}
{{- else }}
  {{- $authority = genCA (print $name " authority") $days }}
{{- end }}

{{- $service := include "kafka.service" . }}
{{- $names := list $service (print $service ".cluster.local") $name (print "*." (include "kafka.podDomain" .)) "localhost" }}
{{- $addresses := list }}
{{- range $id := until (ternary 0 (int .Values.replicas) (empty .Values.external.type)) }}
  {{- $host := replace "{id}" (toString $id) $.Values.external.host }}
  {{- if regexMatch "^[0-9.]+$" $host }}
    {{- $addresses = append $addresses $host | uniq }}
  {{- else }}
    {{- $names = append $names $host | uniq }}
  {{- end }}
{{- end }}

{{- /* The certificate is issued again when its names or its authority change. */}}
{{- $issuedFor := print $names $addresses $authority.Cert | sha256sum }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (include "kafka.tlsSecret" .) }}
{{- $certificate := dict }}
{{- if eq $issuedFor (dig "metadata" "annotations" "kafka-compat-broker/issued-for" "" $stored) }}
  {{- $certificate = buildCustomCert (get $stored.data "tls.crt") (get $stored.data "tls.key") }}
{{- else }}
  {{- $certificate = genSignedCert $name $addresses $names $days $authority }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-authority
  labels: {{ include "kafka.labels" . }}
  annotations: { helm.sh/resource-policy: keep }
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "kafka.tlsSecret" . }}
  labels: {{ include "kafka.labels" . }}
  annotations: { helm.sh/resource-policy: keep, kafka-compat-broker/issued-for: {{ quote $issuedFor }} }
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}

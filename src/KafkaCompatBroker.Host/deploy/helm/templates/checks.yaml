{{- /* What values.schema.json cannot say, or not with the way out. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,37}$" .Release.Name) }}
  {{- fail "The release names Services and Jobs: it must begin with a letter, and have no dot and at most 38 characters." }}
{{- end }}
{{- if lt (int .Values.replicas) (int .Values.controllers) }}
  {{- fail (printf "replicas=%v would leave out a voter: the first %v pods are the controllers." .Values.replicas .Values.controllers) }}
{{- end }}
{{- if has "node" .Values.auth.users }}
  {{- fail "auth.users: node is the super user that the nodes log in as. Choose another name." }}
{{- end }}
{{- with .Values.external }}
  {{- if ne (empty .type) (empty .host) }}
    {{- fail "Set both external.type and external.host, the name or address that clients outside connect to." }}
  {{- end }}
  {{- if and (eq .type "LoadBalancer") (not (contains "{id}" .host)) }}
    {{- fail "external.host needs {id}, as in kafka-{id}.example.com, because each pod has a load balancer of its own." }}
  {{- end }}
  {{- if and .loadBalancerSourceRanges (ne .type "LoadBalancer") }}
    {{- fail "external.loadBalancerSourceRanges limits nothing unless external.type is LoadBalancer." }}
  {{- end }}
{{- end }}
{{- if and (not .Values.tiering.bucket) (values .Values.tiering | compact) }}
  {{- fail "Tiering needs tiering.bucket." }}
{{- end }}
{{- if and (not .Values.backup.to) (or .Values.backup.region .Values.backup.endpoint .Values.backup.environmentSecret) }}
  {{- fail "The backup needs backup.to, as s3://BUCKET/PREFIX." }}
{{- end }}
{{- range $name, $value := .Values.properties }}
  {{- if regexMatch `(password|secret|secret\.access\.key|session\.token|jaas\.config|keystore\.key|user\.info)$` $name }}
    {{- fail (printf "properties: %s would be readable in a ConfigMap. Make it a KAFKA_* variable in environmentSecret." $name) }}
  {{- end }}
{{- end }}
{{- $identity := print .Release.Name "-identity" }}
{{- $stored := lookup "v1" "ConfigMap" .Release.Namespace $identity }}
{{- range $name, $value := dict "controllers" (toString .Values.controllers) "clusterId" (include "kafka.clusterId" .) }}
  {{- $first := dig "data" $name $value $stored }}
  {{- if ne $first $value }}
    {{- $way := printf "For a new cluster, uninstall, and delete the volume claims and the ConfigMap %s." $identity }}
    {{- fail (printf "%s cannot change from %s to %s, because the nodes' data depends on it. %s" $name $first $value $way) }}
  {{- end }}
{{- end }}

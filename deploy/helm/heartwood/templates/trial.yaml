{{- /*
Helm changes one object after another, and keeps those that were accepted. So before an upgrade changes anything, these
hooks let Kubernetes validate copies that have no pods.
*/}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace (include "heartwood.name" .) }}
{{- $labels := dict "app.kubernetes.io/name" "heartwood-trial" }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
{{- range list "statefulset" "archive" "services" "servicemonitor" }}
{{- /* Of several objects in a file, this reads the first. */}}
{{- with include (printf "%s/%s.yaml" $.Template.BasePath .) $ | fromYaml }}
{{- $_ := set .metadata "name" (printf "%s-trial" (include "heartwood.name" $)) }}
{{- $_ := set .metadata "annotations" $hook }}
{{- $_ := mergeOverwrite .metadata.labels $labels }}
{{- if eq .kind "Service" }}
{{- $_ := set .spec "type" "ClusterIP" }}
{{- $_ := set .spec "selector" $labels }}
{{- else }}
{{- $_ := mergeOverwrite .spec.selector.matchLabels $labels }}
{{- end }}
{{- if .spec.template }}
{{- $_ := set .spec "replicas" 0 }}
{{- $_ := mergeOverwrite .spec.template.metadata.labels $labels }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- end }}

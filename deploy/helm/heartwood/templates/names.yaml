{{- /*
The claims have the StatefulSet's name, so a new name would replace a cluster with an empty one. This refuses an upgrade
that adds one cluster and drops another. A dependency of a dependency renders too early to know the other aliases.
*/}}
{{- $name := include "heartwood.name" . }}
{{- $isNested := gt (len (splitList "/charts/" .Template.BasePath)) 2 }}
{{- if and .Release.IsUpgrade (not $isNested) (not (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $labels := .spec.selector.matchLabels | default dict }}
{{- $isCluster := regexMatch `^heartwood($|\.)` (get $labels "app.kubernetes.io/name") }}
{{- $isOurs := eq (get $labels "app.kubernetes.io/instance") $.Release.Name }}
{{- if and $isCluster $isOurs (not (hasKey $.Release.heartwoodAliases .metadata.name)) }}
{{- fail (printf "%s would replace %s, without its data. To keep the data, set fullnameOverride=%[2]s. To replace it, first run: kubectl -n %[3]s delete statefulset %[2]s" $name .metadata.name $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}

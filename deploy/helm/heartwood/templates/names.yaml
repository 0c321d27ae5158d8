{{- /*
The claims have the StatefulSet's name, so a new name would give an alias no data, or that of another alias. This looks
at the peers' Service, which stays while the StatefulSet is deleted to grow the volumes. A dependency of a dependency
renders too early to know the other aliases.
*/}}
{{- $name := include "heartwood.name" . }}
{{- $aliases := .Release.heartwoodAliases }}
{{- if and .Release.IsUpgrade (le (len (splitList "/charts/" .Template.BasePath)) 2) }}
{{- with lookup "v1" "Service" .Release.Namespace (printf "%s-peers" $name) }}

{{- $owner := dig "metadata" "annotations" "heartwood/alias" "" . }}
{{- if and (ne $owner $.Chart.Name) (has $owner (values $aliases)) }}
{{- fail (printf "%s has the data of %s. Set %[2]s.fullnameOverride=%[1]s, and give %[3]s another name" $name $owner $.Chart.Name) }}
{{- else if and (not $owner) (gt (len $aliases) 1) (not $.Values.fullnameOverride) }}
{{- fail (printf "%s has data, and the chart cannot tell whose it is. For the alias that has used it, set fullnameOverride=%[1]s" $name) }}
{{- end }}

{{- else }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- $labels := .spec.selector | default dict }}
{{- $isCluster := and (hasSuffix "-peers" .metadata.name) (regexMatch `^heartwood($|\.)` (get $labels "app.kubernetes.io/name")) }}
{{- $old := trimSuffix "-peers" .metadata.name }}
{{- if and $isCluster (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (not (hasKey $aliases $old)) }}
{{- fail (printf "%s would replace %s, without its data. To keep the data, set fullnameOverride=%[2]s. To replace it, first run: kubectl -n %[3]s delete service %[2]s-peers" $name $old $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

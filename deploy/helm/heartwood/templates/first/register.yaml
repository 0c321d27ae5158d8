{{- /*
Lets the aliases of this chart see each other's names. All charts of a release share the map .Release, and Helm renders
deeper folders first. So this runs for every alias before names.yaml runs for any.
*/}}
{{- $name := include "heartwood.name" . }}
{{- $aliases := .Release.heartwoodAliases | default dict }}
{{- with get $aliases $name }}
{{- fail (printf "%s and %s would both be named %s. Give each new one its own name, such as %s.nameOverride=%s or %s.nameOverride=%s. One that has data must keep its name, with fullnameOverride=%[3]s" $.Chart.Name . $name $.Chart.Name (kebabcase $.Chart.Name) . (kebabcase .)) }}
{{- end }}
{{- $_ := set .Release "heartwoodAliases" (set $aliases $name .Chart.Name) }}

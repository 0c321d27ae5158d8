{{- /*
A pod that merely stops is still a member, and counts against the quorum. Kubernetes cannot see a RAFT REMOVE. So each
pod has a marker, which only a human deletes. No pod is scaled away while it has one. Like the claims, the markers
outlive the release.
*/}}
{{- $name := include "heartwood.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $live := include "heartwood.live" . | fromYaml }}

{{- $dropped := list }}
{{- range untilStep $replicas (int (max (add1 $replicas) $live.peers)) 1 }}
{{- with lookup "v1" "ConfigMap" $.Release.Namespace (printf "%s-%d-is-a-member" $name .) }}
{{- $dropped = append $dropped .metadata.name }}
{{- end }}
{{- end }}
{{- if $dropped }}
{{- fail (printf "replicas: %d would drop members, which count against the quorum. Remove them with RAFT REMOVE first. Then confirm that with: kubectl -n %s delete configmap %s" $replicas .Release.Namespace (join " " $dropped)) }}
{{- end }}

{{- range until $replicas }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-{{ . }}-is-a-member
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" $ | nindent 4 }}
    app.kubernetes.io/component: member
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
immutable: true
data:
  ordinal: {{ quote . }}
{{- end }}
---
# A rollback renders nothing, but runs the hooks of its target. This one collides with the marker of the first pod
# that the target would not run.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-{{ if and .Values.stopped $live }}0{{ else }}{{ $replicas }}{{ end }}-is-a-member
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: hook-succeeded
data:
  ordinal: none

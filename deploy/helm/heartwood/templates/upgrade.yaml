{{- /* What an upgrade does about the pods that it finds. Tools that only render the chart find none. */}}
{{- $name := include "heartwood.name" . }}
{{- $live := include "heartwood.live" . | fromYaml }}
{{- if and $live.volumes (ne (toString $live.volumes) (include "heartwood.volumes" .)) (or $live.ready .Values.stopped) }}
{{- fail (printf "persistence: Kubernetes cannot change the claim template (%s). Edit each claim, and first run: kubectl -n %s delete statefulset %s --cascade=orphan" $live.volumes .Release.Namespace $name) }}
{{- end }}
{{- if and $live (not .Values.stopped) }}
{{- if $live.ready }}

{{- if ne $live.clusterId (include "heartwood.clusterId" .) }}
{{- fail (printf "clusterId: the running nodes belong to the cluster %s. Set that name, or stop them first with stopped=true" $live.clusterId) }}
{{- end }}

{{- range $live.ready }}
{{- if ge (int .) (int $.Values.replicas) }}
{{- fail (printf "replicas: %s-%d is still a member, and would count against the quorum. Remove it with RAFT REMOVE first" $name (int .)) }}
{{- end }}
{{- end }}

{{- /* Helm creates a missing policy only after it has changed the StatefulSet. */}}
{{- if $live.blockers }}
{{- if not (and (include "heartwood.hasPolicy" .) (lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" (include "heartwood.policyName" .))) }}
{{- fail (printf "not ready: %s. An upgrade would stop another pod, and risk the quorum. Repair that first, or stop all nodes with stopped=true" (join ", " $live.blockers)) }}
{{- end }}
{{- end }}

{{- else }}
# No pod is ready, so a rolling update would wait for ever: its first pod cannot become ready alone. Helm deletes
# the object that has a hook's name, and later the hook. The upgrade then creates all pods again. Their claims stay.
# The hooks of trial.yaml run first.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  replicas: 0
  serviceName: {{ $name }}-peers
  selector:
    matchLabels: {app.kubernetes.io/name: heartwood-hook}
  template:
    metadata:
      labels: {app.kubernetes.io/name: heartwood-hook}
    spec:
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
        - name: never-started
          {{- include "heartwood.container" . | nindent 10 }}
{{- end }}
{{- end }}

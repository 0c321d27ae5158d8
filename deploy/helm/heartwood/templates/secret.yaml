{{- if include "heartwood.createsSecret" . }}
{{- if .Values.auth.usersKey }}
{{- fail "auth.usersKey needs auth.existingSecret: the Secret that the chart creates has no ACL file" }}
{{- else if eq .Values.auth.passwordKey .Values.auth.adminTokenKey }}
{{- fail "auth.passwordKey and auth.adminTokenKey must differ in the Secret that the chart creates" }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "heartwood.secret" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
  annotations:
    # Otherwise Helm would delete it when auth.existingSecret names it.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
data:
  {{ .Values.auth.passwordKey | quote }}: {{ .Values.auth.password | b64enc | quote }}
  {{ .Values.auth.adminTokenKey | quote }}: {{ .Values.auth.adminToken | default (include "heartwood.passwordHash" .) | b64enc | quote }}
{{- end }}

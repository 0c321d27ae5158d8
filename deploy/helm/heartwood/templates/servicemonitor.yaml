{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "heartwood.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # ops/alerts.yml expects the job to be named heartwood.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      authorization:
        credentials:
          name: {{ include "heartwood.secret" . }}
          key: {{ .Values.auth.adminTokenKey | quote }}
      # A pod's address changes at each restart, but its name does not.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_name]
          separator: /
          targetLabel: instance
{{- end }}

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
  # deploy/monitoring/alerts.yml expects the job to be named heartwood.
  jobLabel: {{ if include "heartwood.customName" . }}heartwood/job{{ else }}app.kubernetes.io/name{{ end }}
  selector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- if eq (include "heartwood.adminScheme" .) "https" }}
      scheme: https
      tlsConfig:
        # Prometheus connects to the pod's address, which no certificate names.
        serverName: {{ include "heartwood.name" . }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ .Values.tls.existingSecret | quote }}, key: ca.crt}
      {{- end }}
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

# Plain clients connect here. Every ready node takes every command on its proxy port.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "heartwood.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector:
    {{- include "heartwood.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: proxy}
---
# The dashboard. It has a Service of its own, so that a load balancer for clients does not expose it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "heartwood.name" . }}-admin
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
spec:
  # The dashboard is needed most when no node is ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "heartwood.selector" . | nindent 4 }}
  ports:
    {{- if eq (include "heartwood.adminScheme" .) "https" }}
    - {name: https, port: 443, targetPort: admin}
    {{- else }}
    - {name: http, port: 80, targetPort: admin}
    {{- end }}
---
# Gives each pod its name. Peers must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "heartwood.name" . }}-peers
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
    {{- if include "heartwood.customName" . }}
    heartwood/job: heartwood
    {{- end }}
  {{- if or (include "heartwood.customName" .) (gt (len .Release.heartwoodAliases) 1) }}
  annotations:
    heartwood/alias: {{ .Chart.Name | quote }}
  {{- end }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "heartwood.selector" . | nindent 4 }}
  ports:
    {{- range $port, $number := include "heartwood.ports" . | fromYaml }}
    - {name: {{ $port }}, port: {{ $number }}}
    {{- end }}

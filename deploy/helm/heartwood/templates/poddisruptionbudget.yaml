{{- /* With fewer than three nodes none can be spared, and a budget would block every drain. */}}
{{- if and (ge (int .Values.replicas) 3) (not .Values.stopped) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "heartwood.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
{{- end }}

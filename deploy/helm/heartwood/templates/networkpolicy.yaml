{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "heartwood.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "heartwood.selector" . | nindent 14 }}
    # The other ports need the password or the admin token.
    - ports:
        {{- range $number := omit (include "heartwood.ports" . | fromYaml) "peer" }}
        - port: {{ $number }}
        {{- end }}
{{- end }}

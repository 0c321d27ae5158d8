{{- if .Values.archive.to }}
{{- $name := include "heartwood.name" . }}
{{- $port := (include "heartwood.ports" . | fromYaml).redirect }}
{{- $nodes := list }}
{{- range until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d.%s-peers.%s.svc.%s:%d" $name . $name $.Release.Namespace $.Values.clusterDomain (int $port)) }}
{{- end }}
{{- /* Another name than the nodes', so that their Services and policies do not select this pod. */}}
{{- $selector := dict "app.kubernetes.io/name" "heartwood-archive" "app.kubernetes.io/instance" .Release.Name }}
{{- with include "heartwood.customName" . }}
{{- $_ := set $selector "app.kubernetes.io/name" (printf "archive.%s" .) }}
{{- end }}
{{- $hasTls := and .Values.tls.existingSecret (ne .Values.tls.clients "off") }}
{{- $hasKey := eq .Values.tls.authClients "yes" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-archive
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
spec:
  replicas: 1
  # The nodes keep the log while no archiver runs.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml $selector | nindent 8 }}
      {{- with include "heartwood.secretChecksum" . }}
      annotations:
        {{ . }}
      {{- end }}
    spec:
      {{- with .Values.archive.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $field, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
      {{- if $value }}
      {{- dict $field $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- with include "heartwood.pullSecrets" . }}
      imagePullSecrets:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: archive
          {{- include "heartwood.s3Container" . | nindent 10 }}
          command: [/opt/heartwood/bin/heartwood, archive]
          args:
            - {{ printf "--to=%s" .Values.archive.to | quote }}
            - {{ printf "--ports=%s" (join "," $nodes) | quote }}
            {{- if $hasTls }}
            - --tls
            - --cacert=/etc/heartwood/tls/ca.crt
            {{- if $hasKey }}
            - --cert=/etc/heartwood/tls/tls.crt
            - --key=/etc/heartwood/tls/tls.key
            {{- end }}
            {{- end }}
            {{- include "heartwood.s3Options" . | nindent 12 }}
            {{- with .Values.archive.args }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: {{ include "heartwood.secret" . }}
                  key: {{ .Values.auth.passwordKey | quote }}
          resources:
            {{- toYaml .Values.archive.resources | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- if .Values.s3.caSecret }}
            - name: s3-ca
              mountPath: /etc/heartwood/s3
              readOnly: true
            {{- end }}
            {{- if $hasTls }}
            - name: tls
              mountPath: /etc/heartwood/tls
              readOnly: true
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.s3.caSecret }}
        {{- include "heartwood.s3CaVolume" . | nindent 8 }}
        {{- end }}
        {{- if $hasTls }}
        - name: tls
          secret:
            secretName: {{ .Values.tls.existingSecret | quote }}
            defaultMode: 288 # 0440
            {{- if not $hasKey }}
            # The key would also let this pod act as a peer.
            items:
              - {key: ca.crt, path: ca.crt}
            {{- end }}
        {{- end }}
{{- end }}

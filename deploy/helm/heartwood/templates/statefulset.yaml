{{- $name := include "heartwood.name" . }}
{{- $scheme := include "heartwood.adminScheme" . | upper }}
{{- $directives := include "heartwood.directives" . | fromYaml }}
{{- $survivor := (.Values.recover).from }}
{{- if hasKey .Values.config "cluster-id" }}
{{- fail "config.cluster-id: use the value clusterId" }}
{{- end }}
{{- if hasKey .Values.config "cluster-found-before" }}
{{- fail "config.cluster-found-before: use the value foundBefore" }}
{{- end }}
{{- range $directive, $value := .Values.config }}
{{- if or (hasKey $directives $directive) (has $directive (list "cluster-self" "requirepass" "admin-token")) }}
{{- fail (printf "config.%s: the chart sets this directive itself; remove it" $directive) }}
{{- end }}
{{- $_ := set $directives $directive $value }}
{{- end }}
{{- if not (dig "limits" "memory" "" .Values.resources) }}
{{- fail "resources.limits.memory is required: without it, a node sizes itself for the whole machine" }}
{{- end }}
{{- if $survivor }}
{{- $pods := list }}
{{- range until (int .Values.replicas) }}
{{- $pods = append $pods (printf "%s-%d" $name .) }}
{{- end }}
{{- if not (has $survivor $pods) }}
{{- fail (printf "recover.from: %s (expected: one of %s)" $survivor (join ", " $pods)) }}
{{- else if not .Values.clusterId }}
{{- fail "recover.from needs clusterId: a new name, which the cluster keeps from then on" }}
{{- else if .Values.restore.from }}
{{- fail "recover.from and restore.from exclude each other: set one of them to an empty string" }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
  annotations:
    heartwood/persistence: {{ include "heartwood.volumes" . | quote }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ if .Values.stopped }}0{{ else }}{{ .Values.replicas }}{{ end }}
  # No node is ready without the others, so all start together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "heartwood.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with merge (include "heartwood.secretChecksum" . | fromYaml) (.Values.podAnnotations | default dict) }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if .Values.restore.from }}
      {{- with .Values.restore.serviceAccountName | default .Values.archive.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      {{- end }}
      automountServiceAccountToken: false
      # The variables for a Service named heartwood would look like directives.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.termination.gracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" .Values.antiAffinity.topologyKey "labelSelector" (dict "matchLabels" (include "heartwood.selector" . | fromYaml)) }}
          {{- if eq .Values.antiAffinity.mode "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- dict "weight" 100 "podAffinityTerm" $term | list | toYaml | nindent 12 }}
          {{- end }}
      {{- range $field, $value := pick .Values "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- if $value }}
      {{- dict $field $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- with include "heartwood.pullSecrets" . }}
      imagePullSecrets:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: heartwood
          {{- include "heartwood.container" . | nindent 10 }}
          {{- with .Values.leaderPriorities }}
          # All pods have one template, so each picks its own priority.
          command:
            - /bin/sh
            - -c
            - |
              case $HEARTWOOD_CLUSTER_SELF in
                {{- range $ordinal, $priority := . }}
                {{ $name }}-{{ $ordinal }}) export HEARTWOOD_LEADER_PRIORITY={{ $priority }} ;;
                {{- end }}
              esac
              exec /opt/heartwood/bin/heartwood "$@"
            - sh
          {{- else }}
          command: [/opt/heartwood/bin/heartwood]
          {{- end }}
          args: [server]
          env: &env
            - name: HEARTWOOD_CLUSTER_SELF
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: HEARTWOOD_REQUIREPASS
              valueFrom:
                secretKeyRef:
                  name: {{ include "heartwood.secret" . }}
                  key: {{ .Values.auth.passwordKey | quote }}
            - name: HEARTWOOD_ADMIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ include "heartwood.secret" . }}
                  key: {{ .Values.auth.adminTokenKey | quote }}
            {{- range $directive, $value := $directives }}
            - name: HEARTWOOD_{{ $directive | upper | replace "-" "_" }}
              value: {{ include "heartwood.value" $value | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $port, $number := include "heartwood.ports" . | fromYaml }}
            - name: {{ $port }}
              containerPort: {{ $number }}
            {{- end }}
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          # /livez does not depend on the other nodes, so a lost quorum restarts no pod.
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An election fails /readyz on all nodes, but for less than three periods.
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          # SIGTERM follows. The node then transfers leadership and answers the commands in flight.
          lifecycle:
            preStop:
              sleep:
                seconds: {{ .Values.termination.drainSeconds }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts: &mounts
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- if and .Values.restore.from .Values.s3.caSecret }}
            - name: s3-ca
              mountPath: /etc/heartwood/s3
              readOnly: true
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            # The kubelet updates these files, and the node reloads them. A subPath would prevent that.
            - name: tls
              mountPath: /etc/heartwood/tls
              readOnly: true
            {{- end }}
            {{- if .Values.auth.usersKey }}
            - name: users
              mountPath: /etc/heartwood/users
              readOnly: true
            {{- end }}
      {{- if or .Values.restore.from $survivor }}
      # It runs at each start, and acts on one pod, once. The other nodes wait for that pod, and then join it.
      initContainers:
        {{- if $survivor }}
        - name: recover
          {{- include "heartwood.container" . | nindent 10 }}
          command:
            - /bin/sh
            - -c
            - '[ "$HEARTWOOD_CLUSTER_SELF" != {{ $survivor }} ] || exec /opt/heartwood/bin/heartwood "$@"'
            - sh
          args: [recover, --if-needed, --yes, {{ printf "--new-cluster-id=%s" .Values.clusterId | quote }}{{ range .Values.recover.options }}, {{ quote . }}{{ end }}]
        {{- else }}
        - name: restore
          {{- include "heartwood.s3Container" . | nindent 10 }}
          command:
            - /bin/sh
            - -c
            - '[ "$HEARTWOOD_CLUSTER_SELF" != {{ $name }}-0 ] || [ -d "$HEARTWOOD_DIR/log" ] || exec /opt/heartwood/bin/heartwood "$@"'
            - sh
          args:
            - restore
            - {{ .Values.restore.from | quote }}
            - --if-needed
            - {{ printf "--at=%s" (.Values.restore.at | default "now") | quote }}
            {{- range .Values.restore.options }}
            - {{ quote . }}
            {{- end }}
            {{- include "heartwood.s3Options" . | nindent 12 }}
        {{- end }}
          env: *env
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts: *mounts
      {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if and .Values.restore.from .Values.s3.caSecret }}
        {{- include "heartwood.s3CaVolume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret:
            secretName: {{ . | quote }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- if .Values.auth.usersKey }}
        - name: users
          secret:
            secretName: {{ include "heartwood.secret" . }}
            defaultMode: 288
            items:
              - {key: {{ .Values.auth.usersKey | quote }}, path: users.acl}
        {{- end }}
  # Kubernetes forbids any change to these, so they have no label with a version.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}

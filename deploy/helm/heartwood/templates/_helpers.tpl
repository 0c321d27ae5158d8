{{/*
The name of the StatefulSet and of the client Service. It is short enough for the pods' revision label.
An alias must not change it: releases under an alias have their data under the default name.
*/}}
{{- define "heartwood.name" -}}
{{- $suffix := .Values.nameOverride | default "heartwood" -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $suffix) (contains $suffix .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* The name, unless it is the default. Selectors cannot change, so they depend on this and not on how it was set. */}}
{{- define "heartwood.customName" -}}
{{- $name := include "heartwood.name" . -}}
{{- if ne $name (include "heartwood.name" (dict "Release" .Release "Values" dict)) }}{{ $name }}{{ end -}}
{{- end -}}

{{- define "heartwood.selector" -}}
app.kubernetes.io/name: heartwood{{ with include "heartwood.customName" . }}.{{ . }}{{ end }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "heartwood.labels" -}}
{{ include "heartwood.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "heartwood.createsSecret" -}}
{{- if and .Values.auth.password (not .Values.auth.existingSecret) }}yes{{ end -}}
{{- end -}}

{{/* The name of the Secret with the password, in quotes. */}}
{{- define "heartwood.secret" -}}
{{- if include "heartwood.createsSecret" . -}}
{{- printf "%s-auth" (include "heartwood.name" .) | quote -}}
{{- else -}}
{{- tpl (required "auth.password or auth.existingSecret is required: create a Secret with the keys password and admin-token, and set its name" .Values.auth.existingSecret) . | quote -}}
{{- end -}}
{{- end -}}

{{/*
The default admin token. A random one would change whenever a tool such as Argo CD renders the chart.
derivePassword is scrypt with a salt, which makes it slow to guess the password from the result.
*/}}
{{- define "heartwood.passwordHash" -}}
{{- derivePassword 1 "maximum" .Values.auth.password (include "heartwood.policyName" .) "heartwood" | sha256sum -}}
{{- end -}}

{{/* The annotation that restarts a pod when the chart's Secret changes, as YAML. */}}
{{- define "heartwood.secretChecksum" -}}
{{- if include "heartwood.createsSecret" . -}}
heartwood/secret-checksum: {{ cat (include "heartwood.passwordHash" .) (.Values.auth.adminToken | default "") | sha256sum | quote }}
{{- end -}}
{{- end -}}

{{- define "heartwood.clusterId" -}}
{{- .Values.clusterId | default (printf "%s.%s" (include "heartwood.name" .) .Release.Namespace) -}}
{{- end -}}

{{/* Not empty if the chart creates the rollout policy. */}}
{{- define "heartwood.hasPolicy" -}}
{{- if and (ge (int .Values.replicas) 3) .Values.rolloutPolicy.create }}yes{{ end -}}
{{- end -}}

{{/* A policy belongs to no namespace. */}}
{{- define "heartwood.policyName" -}}
{{- printf "%s.%s" (include "heartwood.name" .) .Release.Namespace -}}
{{- end -}}

{{/* The part of a policy that selects the StatefulSet controller's deletions. Further match conditions may follow. */}}
{{- define "heartwood.controllerDeletesPod" -}}
matchConstraints:
  resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  namespaceSelector:
    matchLabels:
      kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
  objectSelector:
    matchLabels:
      {{- include "heartwood.selector" . | nindent 6 }}
matchConditions:
  - name: by-the-controller
    expression: >-
      request.userInfo.username in
      ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
{{- end -}}

{{/*
The release as it runs now, as YAML. Empty if it has no StatefulSet.
  clusterId   the name that its pods are given
  peers       how many peers its pods are given, also while they are stopped
  volumes     the values of persistence with which it was created, if known
  ready       the ordinals of the ready pods
  blockers    the names of the pods that are not ready, and that a rolling update would not replace first
*/}}
{{- define "heartwood.live" -}}
{{- $name := include "heartwood.name" . -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $live := dict "ready" list "blockers" list "volumes" (dig "metadata" "annotations" "heartwood/persistence" "" .) -}}
{{- range (first .spec.template.spec.containers).env -}}
{{- if eq .name "HEARTWOOD_CLUSTER_ID" }}{{ $_ := set $live "clusterId" .value }}{{ end -}}
{{- if eq .name "HEARTWOOD_CLUSTER_PEERS" }}{{ $_ := set $live "peers" (len (splitList " " .value)) }}{{ end -}}
{{- end -}}
{{- $kept := min .spec.replicas $.Values.replicas -}}
{{- range $ordinal := until (int .spec.replicas) -}}
{{- $podName := printf "%s-%d" $name $ordinal -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName -}}
{{- $isReady := false -}}
{{- range ($pod.status).conditions -}}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $isReady = true }}{{ end -}}
{{- end -}}
{{- if $isReady }}{{ $_ := set $live "ready" (append $live.ready $ordinal) -}}
{{- else if lt (add1 $ordinal) $kept }}{{ $_ := set $live "blockers" (append $live.blockers $podName) -}}
{{- end -}}
{{- end -}}
{{- toYaml $live -}}
{{- end -}}
{{- end -}}

{{/* The template of the nodes' pods as it is now, as YAML. The pods outlive a StatefulSet that is deleted to grow the volumes. */}}
{{- define "heartwood.livePod" -}}
{{- $name := include "heartwood.name" . -}}
{{- dig "spec" "template" nil (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) | default (lookup "v1" "Pod" .Release.Namespace (printf "%s-0" $name)) | toYaml -}}
{{- end -}}

{{/*
The time from which empty nodes found no cluster. A new cluster gets a day, and an upgrade keeps its time.
A tool that only renders the chart cannot list anything. It gets a past date, because a new one would restart the pods each time.
*/}}
{{- define "heartwood.foundBefore" -}}
{{- $time := "1970-01-01" -}}
{{- $pod := include "heartwood.livePod" . | fromYaml -}}
{{- range ($pod.spec).containers -}}
{{- range .env }}{{ if eq .name "HEARTWOOD_CLUSTER_FOUND_BEFORE" }}{{ $time = .value }}{{ end }}{{ end -}}
{{- end -}}
{{- if not $pod -}}
{{- $hasMarker := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-0-is-a-member" (include "heartwood.name" .)) -}}
{{- if and (or .Release.IsInstall (not $hasMarker)) (lookup "v1" "ConfigMap" .Release.Namespace "") -}}
{{- $time = dateInZone "2006-01-02T15:04:05Z" (now | dateModify "24h") "UTC" -}}
{{- end -}}
{{- end -}}
{{- .Values.foundBefore | default $time -}}
{{- end -}}

{{- define "heartwood.volumes" -}}
size={{ .Values.persistence.size }},storageClass={{ .Values.persistence.storageClass | default "" }}
{{- end -}}

{{/* yes if a peer needs no certificate, otherwise empty. */}}
{{- define "heartwood.hasPlainPeers" -}}
{{- if not (and .Values.tls.existingSecret (eq .Values.tls.peers "require")) }}yes{{ end -}}
{{- end -}}

{{/* The commands that create the Secret NAME-tls with a certificate for all nodes. */}}
{{- define "heartwood.certificateCommands" -}}
{{- $name := include "heartwood.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s.svc.%s" $namespace .Values.clusterDomain -}}
heartwood certs --out {{ $name }}-tls {{ $name }} {{ $name }}.{{ $namespace }} {{ $name }}.{{ $namespace }}.svc {{ $name }}.{{ $domain }} {{ $name }}-admin.{{ $namespace }}.svc '*.{{ $name }}-peers.{{ $domain }}'
kubectl -n {{ $namespace }} create secret generic {{ $name }}-tls --from-file tls.crt={{ $name }}-tls/node.crt --from-file tls.key={{ $name }}-tls/node.key --from-file {{ $name }}-tls/ca.crt
{{- end -}}

{{/* How to reach the admin port: http or https. */}}
{{- define "heartwood.adminScheme" -}}
{{- and (not (empty .Values.tls.existingSecret)) (eq .Values.tls.admin "require") | ternary "https" "http" -}}
{{- end -}}

{{/* A node's ports by name, as YAML. */}}
{{- define "heartwood.ports" -}}
redirect: 6379
proxy: 6380
peer: 6381
admin: 7300
{{- if .Values.sentinel.enabled }}
replica: 6382
sentinel: 26379
{{- end }}
{{- end -}}

{{/* The directives of all nodes, as YAML. */}}
{{- define "heartwood.directives" -}}
{{- $name := include "heartwood.name" . -}}
{{- $ports := include "heartwood.ports" . | fromYaml -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s.svc.%s" $namespace .Values.clusterDomain -}}
{{- $peers := list -}}
{{- range until (int .Values.replicas) -}}
{{- $peers = append $peers (printf "%s-%d.%s-peers.%s:%d" $name . $name $domain (int $ports.peer)) -}}
{{- end -}}
{{- $admin := printf "%s-admin" $name -}}
{{- $hosts := list $admin (printf "%s.%s" $admin $namespace) (printf "%s.%s.svc" $admin $namespace) (printf "%s.%s" $admin $domain) -}}
cluster-id: {{ include "heartwood.clusterId" . | quote }}
cluster-peers: {{ join " " $peers | quote }}
cluster-found-before: {{ include "heartwood.foundBefore" . | quote }}
node-id: auto
peer-insecure: {{ include "heartwood.hasPlainPeers" . | default "no" | quote }}
{{- with .Values.tls }}
{{- if .existingSecret }}
tls-cert-file: /etc/heartwood/tls/tls.crt
tls-key-file: /etc/heartwood/tls/tls.key
tls-ca-cert-file: /etc/heartwood/tls/ca.crt
tls-clients: {{ .clients | quote }}
tls-admin: {{ .admin | quote }}
tls-peers: {{ .peers | quote }}
tls-auth-clients: {{ .authClients | quote }}
tls-peer-name: {{ .peerName | quote }}
{{- end }}
{{- end }}
{{- if .Values.auth.usersKey }}
aclfile: /etc/heartwood/users/users.acl
{{- end }}
# The root of a volume belongs to root, and may hold lost+found.
dir: /data/node
bind: "* -::*"
port: {{ $ports.redirect }}
proxy-port: {{ $ports.proxy }}
admin-bind: "* -::*"
admin-port: {{ $ports.admin }}
admin-hosts: {{ concat $hosts .Values.adminHosts | join " " | quote }}
{{- if .Values.sentinel.enabled }}
sentinel-port: {{ $ports.sentinel }}
sentinel-replica-port: {{ $ports.replica }}
{{- end }}
{{- end -}}

{{/* A directive's value as text. YAML has turned yes into true, and 1000000 into 1e+06. */}}
{{- define "heartwood.value" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . }}
{{- else if kindIs "float64" . }}{{ int64 . }}
{{- else }}{{ . }}
{{- end -}}
{{- end -}}

{{/* The options of archive and restore for S3, as a YAML list. */}}
{{- define "heartwood.s3Options" -}}
- {{ printf "--s3-region=%s" .Values.s3.region | quote }}
{{- with .Values.s3.endpoint }}
- {{ printf "--s3-endpoint=%s" . | quote }}
{{- end }}
{{- if .Values.s3.caSecret }}
- --s3-cacert=/etc/heartwood/s3/ca.crt
{{- end }}
{{- end -}}

{{/* The volume for s3.caSecret, as a YAML list. The Secret may also hold the CA's key. */}}
{{- define "heartwood.s3CaVolume" -}}
- name: s3-ca
  secret:
    secretName: {{ .Values.s3.caSecret | quote }}
    items:
      - {key: ca.crt, path: ca.crt}
{{- end -}}

{{/* What the containers of archive and restore have in common, as YAML. */}}
{{- define "heartwood.s3Container" -}}
{{ include "heartwood.container" . }}
{{- with .Values.s3.existingSecret }}
envFrom:
  - secretRef:
      name: {{ . | quote }}
{{- end }}
{{- end -}}

{{/* The global values need image.registry. Otherwise those meant for other charts would move a running release's image. */}}
{{- define "heartwood.image" -}}
{{- with .Values.image -}}
{{- if .registry -}}
{{ ($.Values.global).imageRegistry | default .registry | trimSuffix "/" }}/{{ regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" .repository "" }}
{{- else -}}
{{ .repository }}
{{- end -}}
:{{ .tag | default $.Chart.AppVersion }}{{ with .digest }}@{{ . }}{{ end }}
{{- end -}}
{{- end -}}

{{/* A pod's imagePullSecrets, as a YAML list. Empty if there are none. */}}
{{- define "heartwood.pullSecrets" -}}
{{- $global := and .Values.image.registry (.Values.global).imagePullSecrets -}}
{{- $secrets := list -}}
{{- range concat ($global | default list) (.Values.image.pullSecrets | default list) -}}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) -}}
{{- end -}}
{{- with $secrets }}{{ uniq . | toYaml }}{{ end -}}
{{- end -}}

{{/* What all containers have in common, as YAML. */}}
{{- define "heartwood.container" -}}
image: {{ include "heartwood.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

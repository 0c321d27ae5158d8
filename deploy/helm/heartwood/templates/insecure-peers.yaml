{{- /*
Peers without a certificate need tls.insecurePeers, unless the nodes accept them already.
The chart creates no keys, because a tool such as Argo CD would replace them each time it renders.
*/}}
{{- if and (include "heartwood.hasPlainPeers" .) (not .Values.tls.insecurePeers) }}
{{- $name := include "heartwood.name" . }}
{{- $pod := include "heartwood.livePod" . | fromYaml }}
{{- $isAccepted := false }}
{{- range ($pod.spec).containers }}
{{- if has (dict "name" "HEARTWOOD_PEER_INSECURE" "value" "yes") (.env | default list) }}{{ $isAccepted = true }}{{ end }}
{{- end }}
{{- if not $isAccepted }}
{{- $remedy := "Set tls.peers=require." }}
{{- if not .Values.tls.existingSecret }}
{{- $remedy = printf "For a new cluster, run these commands, and set tls.existingSecret=%s-tls. Clients then need TLS too, unless you set tls.clients=allow.\n%s\n" $name (include "heartwood.certificateCommands" . | nindent 4) }}
{{- end }}
{{- fail (printf "tls: the peers of %s would need no certificate, so any pod that reaches their port could read and change all data.\n%s\nTo accept that risk, or to keep a cluster that runs this way, set tls.insecurePeers=true" $name $remedy) }}
{{- end }}
{{- end }}

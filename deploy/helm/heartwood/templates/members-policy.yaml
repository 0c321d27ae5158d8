{{- /*
Enforces the markers of members.yaml for kubectl scale, for tools that only render the chart, and for a rollback to a
chart without markers. Zero replicas stop all nodes, and drop no member. Both objects outlive the release, for the reason
in rollout-policy.yaml.
*/}}
{{- if include "heartwood.hasPolicy" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: members.{{ include "heartwood.policyName" . }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ include "heartwood.name" . }}]
        operations: [UPDATE]
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
  matchConditions:
    - name: scales
      expression: >-
        object.spec.?replicas.orValue(0) > 0 && object.spec.replicas != oldObject.spec.?replicas.orValue(0)
  validations:
    - expression: int(params.data.ordinal) < object.spec.replicas
      messageExpression: >-
        'this would drop a member, which counts against the quorum. Remove it with RAFT REMOVE first. Then confirm that
        with: kubectl -n {{ .Release.Namespace }} delete configmap ' + params.metadata.name
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: members.{{ include "heartwood.policyName" . }}
  labels:
    {{- include "heartwood.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  policyName: members.{{ include "heartwood.policyName" . }}
  validationActions: [Deny]
  paramRef:
    namespace: {{ .Release.Namespace | quote }}
    selector:
      matchLabels:
        {{- include "heartwood.selector" . | nindent 8 }}
        app.kubernetes.io/component: member
    parameterNotFoundAction: Allow
{{- end }}

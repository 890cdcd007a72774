# Each of these kinds has immutable fields or checked keys. A new version changes only what may change.
{{- define "workload" }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop, version: "{{ .Values.v }}"}}
    spec: {containers: [{name: main, image: "shop:{{ .Values.v }}"}]}
{{- end }}
{{- define "metadata" }}{name: shop, labels: {version: "{{ .Values.v }}"}}{{ end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "metadata" . }}
data: {run.sh: "{{ .Values.v }}"}
---
apiVersion: v1
kind: Secret
metadata: {{ include "metadata" . }}
stringData: {token: "{{ .Values.v }}"}
---
apiVersion: v1
kind: Service
metadata: {{ include "metadata" . }}
spec: {type: LoadBalancer, ports: [{port: 8{{ .Values.v }}}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{ include "metadata" . }}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ include "metadata" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{ include "metadata" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Values.role | default "view" }}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ include "metadata" . }}
spec: {{- include "workload" . }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {{ include "metadata" . }}
spec: {{- include "workload" . }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ include "metadata" . }}
spec: {{- include "workload" . }}
  serviceName: shop
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}

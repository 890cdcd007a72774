{{- if .Values.stateful }}
{{- range list "StatefulSet" "DaemonSet" }}
apiVersion: apps/v1
kind: {{ . }}
metadata: {name: store}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: store}}
  template:
    metadata: {labels: {app.kubernetes.io/name: store}}
    spec: {containers: [{name: main, image: store}]}
---
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: store}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}

{{- $selector := dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- if not .Values.ingress.proxies }}{{ fail "Set ingress.proxies." }}{{ end }}
{{- $config := deepCopy .Values.settings }}
{{- $_ := set $config "host" "0.0.0.0" }}
{{- $_ = set $config "port" 7800 }}
{{- $_ = set $config "private-host" (empty .Values.privateFrom | ternary "127.0.0.1" "0.0.0.0") }}
{{- $_ = set $config "private-port" 7801 }}
{{- $_ = set $config "public-url" (required "Set ingress.host." .Values.ingress.host | printf "https://%s") }}
{{- $_ = set $config "trusted-proxies" .Values.ingress.proxies }}
{{- $_ = set $config "data" "/var/lib/touchmark/data" }}
{{- $_ = set $config "key-file" "/run/touchmark/server.key" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  integrations.yaml: {{ toYaml $config | quote }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}
  # With OrderedReady, a corrected setting would not reach a pod that crashes.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels: {{ $selector }}
      annotations:
        # The server reads its settings only at startup.
        checksum/config: {{ toYaml $config | sha256sum | quote }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      {{- with .Values.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      containers:
        - name: server
          image: {{ required "Set image." .Values.image | quote }}
          command: [/usr/bin/tini, --, sh, -ec]
          # Only its owner may read a key file, and the files of a Secret belong to root.
          args:
            - |
              install -m 600 /secret/server.key /secret/passphrase /run/touchmark
              exec touchmark integrations serve --config /config/integrations.yaml \
                --trust /secret/genesis.json --passphrase-file /run/touchmark/passphrase
          env:
            - { name: TOUCHMARK_HOME, value: /var/lib/touchmark/home }
            - { name: TOUCHMARK_NODE, value: {{ required "Set node." .Values.node | quote }} }
            {{- if .Values.caSecret }}
            - { name: NODE_EXTRA_CA_CERTS, value: /ca/ca.crt }
            {{- end }}
          resources: {{ toJson .Values.resources }}
          readinessProbe:
            tcpSocket: { port: 7800 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/touchmark }
            - { name: config, mountPath: /config }
            - { name: secret, mountPath: /secret }
            - { name: keys, mountPath: /run/touchmark }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.caSecret }}
            - { name: ca, mountPath: /ca }
            {{- end }}
      volumes:
        - { name: config, configMap: { name: {{ .Release.Name }} } }
        - { name: secret, secret: { secretName: {{ required "Set secret." .Values.secret | quote }} } }
        - { name: keys, emptyDir: { medium: Memory } }
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- with .Values.caSecret }}
        - name: ca
          secret: { secretName: {{ . | quote }}, items: [{ key: ca.crt, path: ca.crt }] }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size }} }

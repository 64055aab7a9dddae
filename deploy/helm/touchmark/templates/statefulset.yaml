apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "touchmark.labels" . | nindent 4 }}
spec:
  # Two nodes must never share a key.
  replicas: 1
  serviceName: {{ .Release.Name }}-headless
  # With OrderedReady, an upgrade would not replace a pod that is not ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "touchmark.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "touchmark.selector" . | nindent 8 }}
        {{- include "touchmark.group" . | nindent 8 }}
      annotations:
        {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      # A Service named touchmark-* would add TOUCHMARK_* variables, which the node rejects as unknown settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- range $name := list "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
      {{- with get $.Values $name }}
      {{- dict $name . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      initContainers:
        - name: prepare-home
          {{- include "touchmark.container" . | nindent 10 }}
          {{- /* Kubernetes expands $(NAME) in a command, and turns $$ into $. */}}
          command: [/bin/sh, -c]
          args:
            - |
              {{- if .Values.maintenance }}
              [ -d "$TOUCHMARK_HOME/config" ] || exit 0
              {{- end }}
              {{- .Files.Get "files/prepare-home.sh" | replace "$(" "$$(" | trim | nindent 14 }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CREATE_UNTIL
              value: {{ .Values.home.createUntil | quote }}
            - name: SECRET_DIRECTORY
              value: /etc/touchmark/home
          volumeMounts:
            - { name: data, mountPath: /var/lib/touchmark }
            - { name: home, mountPath: /etc/touchmark/home, readOnly: true }
      containers:
        - name: node
          {{- include "touchmark.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          command: [/usr/bin/tini, --, sleep, infinity]
          {{- else }}
          args:
            - start
            {{- if .Values.passphraseSecret }}
            - --passphrase-file=/etc/touchmark/passphrase/passphrase
            {{- end }}
          # /metrics responds whenever the consensus thread does, and while the node waits for disk space.
          # /health also fails on a node that has halted, which a restart does not help.
          startupProbe:
            httpGet: { path: /metrics, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
            # One day, because a start that rebuilds the Merkle tree of a large state can take hours.
            failureThreshold: 17280
          # Two minutes cover the switch to a new ledger version. After a longer one, the restart completes it.
          livenessProbe:
            httpGet: { path: /metrics, port: metrics }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          {{- end }}
          # /ready succeeds on a stalled chain. /consensus would remove every node from the Service at once.
          readinessProbe:
            httpGet: { path: /ready, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          ports:
            - { name: p2p, containerPort: 7701 }
            - { name: api, containerPort: 7702 }
            - { name: metrics, containerPort: 7703 }
          env:
            - { name: TOUCHMARK_P2P_PORT, value: "7701" }
            - { name: TOUCHMARK_API_PORT, value: "7702" }
            - name: TOUCHMARK_API_HOST
              value: {{ if include "touchmark.exposesApi" . }}0.0.0.0{{ else }}127.0.0.1{{ end }}
            - name: TOUCHMARK_API_HOSTS
              value: {{ include "touchmark.hosts" . | quote }}
            {{- if .Values.api.tlsSecret }}
            - { name: TOUCHMARK_API_TLS_CERT, value: /etc/touchmark/tls/tls.crt }
            - { name: TOUCHMARK_API_TLS_KEY, value: /etc/touchmark/tls/tls.key }
            {{- end }}
            - name: TOUCHMARK_INDEX_ENABLED
              value: {{ .Values.index.enabled | quote }}
            {{- with .Values.index.url }}
            - name: TOUCHMARK_INDEX_URL
              value: {{ . | quote }}
            {{- end }}
            {{- with .Values.index.passwordSecret }}
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef: { name: {{ . | quote }}, key: password }
            {{- end }}
            {{- range $name, $value := .Values.settings }}
            - name: TOUCHMARK_{{ $name | replace "." "_" | replace "-" "_" | upper }}
              {{- /* Helm reads numbers as floats, and would print 1000000 as 1e+06. */}}
              value: {{ kindIs "float64" $value | ternary (int64 $value) $value | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/touchmark }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.passphraseSecret }}
            - { name: passphrase, mountPath: /etc/touchmark/passphrase, readOnly: true }
            {{- end }}
            {{- if .Values.api.tlsSecret }}
            - { name: tls, mountPath: /etc/touchmark/tls, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        # Optional, so that the Secret can be deleted after the first start. 288 is mode 0440.
        - name: home
          secret: { secretName: {{ .Values.home.secret | quote }}, defaultMode: 288, optional: true }
        {{- with .Values.passphraseSecret }}
        - name: passphrase
          secret: { secretName: {{ . | quote }}, defaultMode: 288 }
        {{- end }}
        {{- with .Values.api.tlsSecret }}
        - name: tls
          secret: { secretName: {{ . | quote }}, defaultMode: 288 }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}

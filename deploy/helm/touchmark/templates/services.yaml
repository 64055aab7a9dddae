apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-headless
  labels:
    {{- include "touchmark.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "touchmark.selector" . | nindent 4 }}
  ports:
    - { name: metrics, port: 7703, targetPort: metrics }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-p2p
  labels:
    {{- include "touchmark.labels" . | nindent 4 }}
  annotations:
    {{- toYaml .Values.p2p.service.annotations | nindent 4 }}
spec:
  type: {{ .Values.p2p.service.type }}
  # A validator becomes ready only after its peers have connected.
  publishNotReadyAddresses: true
  {{- if ne .Values.p2p.service.type "ClusterIP" }}
  # Keeps the peer's address, on which limits and bans are based.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "touchmark.selector" . | nindent 4 }}
  ports:
    - { name: p2p, port: 7701, targetPort: p2p }
{{- if include "touchmark.exposesApi" . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "touchmark.labels" . | nindent 4 }}
  annotations:
    {{- toYaml .Values.api.service.annotations | nindent 4 }}
spec:
  type: {{ .Values.api.service.type }}
  publishNotReadyAddresses: {{ not .Values.api.requireReady }}
  {{- if ne .Values.api.service.type "ClusterIP" }}
  # Keeps the client's address, on which rate limits are based.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "touchmark.selector" . | nindent 4 }}
  ports:
    - { name: api, port: 7702, targetPort: api }
{{- end }}

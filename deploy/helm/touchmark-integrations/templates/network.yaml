{{- $selector := dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {{ $selector }}
  ports:
    - { name: public, port: 7800 }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  ingressClassName: {{ .Values.ingress.className }}
  tls:
    - hosts: [{{ quote .Values.ingress.host }}]
      secretName: {{ quote .Values.ingress.tlsSecret }}
  rules:
    - host: {{ quote .Values.ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ .Release.Name }}, port: { name: public } }
{{- if .Values.privateFrom }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-private
spec:
  selector: {{ $selector }}
  ports:
    - { name: private, port: 7801 }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {{ $selector }}
  ingress:
    - ports: [{ port: 7800 }]
    - ports: [{ port: 7801 }]
      from: {{ toJson .Values.privateFrom }}
{{- end }}

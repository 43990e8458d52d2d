{{- $password := .Values.password | default (randAlphaNum 16) }}
apiVersion: v1
kind: Secret
metadata: {name: login}
data:
  password: {{ b64enc $password }}
  url: {{ printf "db://%s@%s" $password .Values.tag | b64enc }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels: {repeated: a, repeated: b}
data:
  tag: {{ required "a tag is required" .Values.tag }}
  ownKind: '{{ .Capabilities.APIVersions.Has "example.com/v1/Cart" }}'
  removedApi: '{{ .Capabilities.APIVersions.Has "policy/v1beta1" }}'
  lookup: {{ (lookup "v1" "Namespace" "" "default").status.phase }}
{{- with .Values.extra }}
{{ toYaml . }}
{{- end }}
---
apiVersion: example.com/v1
kind: Cart
metadata: {name: first}
{{- if eq .Values.tag "one" }}
---
apiVersion: v1
kind: Secret
metadata: {name: only-in-one}
{{- end }}

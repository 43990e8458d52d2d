{{- with .Values.login }}
apiVersion: v1
kind: Secret
metadata:
  name: login
  {{- with .hook }}
  annotations: {helm.sh/hook: {{ . }}}
  {{- end }}
stringData: {password: {{ .password }}}
{{- end }}

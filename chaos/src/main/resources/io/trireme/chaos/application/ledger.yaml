# The namespace, image, command and node are set when the scenario runs.
apiVersion: v1
kind: Pod
metadata:
  name: ledger
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 2
  restartPolicy: Never # its log is the history
  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
  tolerations:
    - operator: Exists
  containers:
    - name: ledger
      imagePullPolicy: IfNotPresent
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}

# The differences that the comparison accepts. docs/kubernetes-compatibility.md lists those that users can notice.

# For requests whose path matches, the matches of "remove" are cut from the findings of both servers.
masked:
- reason: Each server's own controllers write these, at their own pace.
  path: /(apiservices|flowschemas|customresourcedefinitions|servicecidrs)/
  remove: ^field \.(status|metadata\.finalizers).*
- reason: Some distributions add a fourth source to a pod's token volume.
  remove: ^field \.spec\.volumes\[\d+\]\.projected\.sources\[3\].*
- reason: A zero value that the client left out is not always written back.
  remove: '^field .* = (null|\{\}|\[\]|""|0|false)$'
- reason: A struct that a message quotes is printed in its JSON form, not always with the names and order of Go's internal types.
  remove: '(?<=(Invalid|Unsupported|Duplicate) value: )(\[?\{.*\}\]?|null|\[\]|""|"\{.*\}"|"\w+/\w+/\w+")(?=: [a-zA-Z`]|$)|(?<=\n)@@.*'
- reason: These are validated in another order, so an object with several faults can get no cause in common.
  path: /(services|customresourcedefinitions)|/resize$
  remove: ^cause .*
- reason: Kubernetes names the namespace of a webhook's service when its name is missing, and the other way round.
  remove: '(?<=clientConfig\.service\.)(namespace|name)(?=: Required)'
- reason: Kubernetes names the template or its spec, depending on whether the Job was suspended.
  path: /jobs/
  remove: '(?<=^cause spec\.template)\.spec(?=: Invalid)'
- reason: On an update, Kubernetes warns of the old template of a ReplicationController.
  path: /replicationcontrollers/
  remove: ^warning .*
- reason: Amounts in a container's status are not rounded to thousandths.
  path: /pods/.*/status
  remove: ^field .*(resources|allocatedResources)\..* = "(1m|100u)"$

# Cases that are not compared, by patterns of the request and of kube-apiserver's response.
skipped:
- reason: An empty list or map is the same as none.
  request: ':(\[\]|\{\})'
  response: FieldValueForbidden|must specify at least one Policy|only one of .sharedCounters
- reason: An empty string gets the field's default.
  request: '":""'
  response: '(Unsupported|Invalid) value: \\"\\"'
- reason: Device selectors are not compiled.
  response: selectors\[\d+\]\.cel\.expression
- reason: These annotations have no effect, and are not validated.
  response: AvoidPods|scheduler.alpha.kubernetes.io/t|mount-options. Forbidden
- reason: Schema keywords that hold a value of the wrong type, or that structural schemas do not use, are rejected differently.
  request: 'customresourcedefinitions.*("(additionalItems|items)":[^{]|"additionalProperties":[\["1]|"dependencies"|"\$schema")'
- reason: A dry run in Kubernetes does not allocate these ports, so it does not check them.
  request: '"healthCheckNodePort"|external.*"nodePort"'
- reason: Fields that the write discards are not validated, and do not raise the generation.
  request: '/status .*"deletion|/external.*"internalTrafficPolicy"|"ExternalName".*"internalTrafficPolicy"|/resize .*("claims"|"resources":\{\})|"deprecatedTopology"|PATCH .*"nodeAllocatableResourceMappings"'
- reason: Kubernetes keeps the class of service that a new pod claims; Trireme computes it.
  request: ^POST .*"qosClass"
- reason: Kubernetes gives a LimitRange without a name a random one.
  request: '^POST .*/limitranges (?!.*"name":"x")'
- reason: Kubernetes rejects a malformed name of a service account before it looks the account up.
  response: error looking up service account.*(invalid resource name|\\n)

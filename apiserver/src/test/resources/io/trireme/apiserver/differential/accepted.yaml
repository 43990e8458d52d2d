# The differences that the comparison accepts. docs/reference/kubernetes-compatibility.md lists those that users can notice.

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
- reason: The messages of CEL for device selectors differ.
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

# As "masked", for the steps of sequences.
maskedInSequences:
- reason: A zero value that the client left out of a status is not always written back.
  path: /(nodes|pods)/
  remove: ^field \.status.*\.(lastHeartbeatTime|lastState|running|startedAt) = (null|\{\})$|^owner .*\.f:(lastHeartbeatTime|lastState|startedAt)$

# Differences that end the comparison of a sequence. "step" must match the step followed by the live object, "response" kube-apiserver's
# response, and "lines" every line that only Kubernetes (-) or only Trireme (+) has.
divergences:
- reason: Kubernetes fails with 500 on an apply to a custom resource's scale if it has to convert the Scale.
  step: ^\w*APPLY by \w+ \S+/scale
  response: request to convert CR to an invalid group/version
- reason: Kubernetes tracks a write to scale on a Scale, which has its own version, omits a zero, and has no managers if nobody owns the replicas. Trireme tracks it on the object.
  step: ^\w+ by \w+ \S+/scale
  lines: ^. (owner \S+ (\.f:spec(\.f:replicas)?|has two entries)$|owner before-first-apply|conflict with)
- reason: For the same cause, Kubernetes finds conflicts on scale where the replicas have no owner, or stay zero.
  step: ^APPLY by \w+ \S+/scale (\S+"replicas":0\S+ on .*"replicas":0|(?!.*"f:spec":\{((?!"manager").)*"f:replicas"))
  response: FieldManagerConflict
- reason: Kubernetes rejects an apply that sets or leaves a null in a custom resource's field that is not nullable. Trireme drops the null, as both do on an update.
  step: ^\w*APPLY by \w+ /apis/example.org
  response: 'must be of type [a-z,]+: \\"null\\"'
  lines: ^- status 422|^\+ (status 20|field|owner)
- reason: Kubernetes lets a status write take spec fields from managers of a custom resource's other version, although it discards them.
  step: &statusWrite ^\w+ by \w+ /apis/example.org/(v\d)/\S+/status .*"apiVersion":"example.org/(?!\1)v\d","fieldsType
  lines: ^\+ owner \S+ \.f:spec|^- conflict with .* \.spec
- reason: Kubernetes reports conflicts on those discarded spec fields.
  step: *statusWrite
  lines: ^- (status 409|conflict with .* \.spec)|^\+ (status 200|field|owner)
  response: FieldManagerConflict
- reason: Kubernetes lets a write take status fields from managers of a custom resource's other version, although it discards them.
  step: &mainWrite ^\w+ by \w+ /apis/example.org/(v\d)/\S+\d .*"apiVersion":"example.org/(?!\1)v\d","fieldsType
  lines: ^\+ owner \S+ \.f:status|^- conflict with .* \.status
- reason: Kubernetes reports conflicts on those discarded status fields.
  step: *mainWrite
  lines: ^- (status 409|conflict with .* \.status)|^\+ (status 200|field|owner)
  response: FieldManagerConflict
- reason: Kubernetes tries to create a missing Service or ValidatingAdmissionPolicy on a write to its status. Trireme responds with 404.
  step: ^\w+ by \w+ \S+/(services|validatingadmissionpolicies)/\w+/status .* on \{\}$
  lines: ^-|^\+ status 404
- reason: Kubernetes changes the owners of metadata on a write to a ResourceClaim's status, although it discards the metadata.
  step: ^\w+ by \w+ \S+/resourceclaims/\w+/status
  lines: ^. owner \S+ \.f:metadata
- reason: Kubernetes reports conflicts on that discarded metadata.
  step: ^APPLY by \w+ \S+/resourceclaims/\w+/status
  lines: ^- (status 409|conflict with .* \.metadata)|^\+ (status 200|field|owner)
  response: FieldManagerConflict
- reason: Before 1.36, an apply to the status of a custom resource without managers gives its metadata an owner.
  step: ^\w*APPLY by \w+ /apis/example.org/\S+/status
  lines: ^- owner before-first-apply\S+ \.f:metadata
- reason: Kubernetes turns null metadata of an embedded resource into an empty object. Trireme drops it.
  lines: ^- field \.spec\.embedded\.metadata = \{\}$
- reason: Kubernetes raises the generation for an applied null or empty value in an embedded resource's metadata, although the stored value stays.
  step: ^\w*APPLY by \w+ \S+ \S*"ConfigMap","metadata":\S{0,100}(null|\{\}|\[\])
  lines: ^. field \.metadata\.generation
- reason: Kubernetes adds zero values to container statuses, so applying the same atomic list again counts as a change.
  step: ^\w*APPLY by \w+ \S+/pods/\w+/status
  lines: ^(- conflict with|\+ owner) .*containerStatuses$
- reason: For the same cause, it reports a conflict.
  step: ^APPLY by \w+ \S+/pods/\w+/status
  lines: ^- (status 409|conflict with .*containerStatuses$)|^\+ (status 200|field|owner)
  response: FieldManagerConflict
- reason: Kubernetes 1.34 returns and owns a ResourceSlice's missing devices as null. In 1.36 the field is omitted.
  step: ^\w+ by \w+ \S+/resourceslices/
  lines: ^- (field \.spec\.devices = null|owner \S+ \.f:spec\.f:devices)$
- reason: In kubectl's last-applied annotation, Kubernetes records an annotation that was applied as null as an empty string.
  step: ^\w*APPLY by kubectl \S+ \S*"annotations":\{[^}]*null
  lines: ^. field \.metadata\.annotations\.kubectl\.kubernetes\.io/last-applied-configuration

# Differences at which DefinitionSequencesIT ends a sequence. Patterns are searched in the last step,
# in the last definition, in all steps (history), and in the lines of the difference.
definitionDivergences:
  - reason: Kubernetes turns a map that an apply empties into null, and then rejects it.
    step: '^APPLY'
    difference: '(?m)^- cause FieldValueTypeInvalid spec(\.(limits|template|ports|tags))?$'
  - reason: Kubernetes does not ratchet an unchanged value that has undeclared fields.
    step: '^(APPLY|PATCH|REWRITE)'
    definition: 'preserve-unknown-fields|embedded-resource'
    difference: '(?m)^- cause (FieldValue(Required|Invalid) spec\.color|FieldValueTooMany spec)$'
  - reason: Kubernetes drops all managers of an object that has a removed version or a changed type.
    step: '^(PATCH|REWRITE)'
    difference: '\A- untracked .*(\n(- watch|- written|\+ owner) .*)+\z'
  - reason: Kubernetes fails on an apply whose object does not fit the schema of some version.
    step: '^APPLY'
    difference: '(?m)^- status 500$'
  - reason: Kubernetes tracks a write to scale on a Scale, and Trireme tracks it on the object.
    step: '^PATCH_SCALE'
    difference: '\A((- watch|- written|- owner) .*\n?)+\z'
  - reason: Kubernetes does not ratchet an unchanged map list with missing or repeated keys.
    step: '^(APPLY|PATCH|REWRITE)'
    history: '"name":"a","port":1},\{"name":"a"|"port":8,'
    difference: '(?m)^- cause FieldValue\w+ spec\.ports'
  - reason: Kubernetes raises the generation for applied fields that it then prunes.
    step: '^APPLY'
    definition: '"properties":\{}'
    difference: '\A(.*\.metadata\.generation = \d+\n?)+\z'

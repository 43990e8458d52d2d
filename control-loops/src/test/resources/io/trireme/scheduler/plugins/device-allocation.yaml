# One node with `devices`; `slice` replaces the other fields of their slice. Each claim gets a pod, in order.
# It `gets` these devices, or the pod is pending and its message `says` this.
- name: selectors
  devices: [{name: a, attributes: {big: {bool: false}}}, {name: b, attributes: {big: {bool: true}}}]
  claims:
  - {exactly: &big {selectors: [{cel: {expression: 'device.attributes["d.io"].big'}}]}, gets: r=b}
  - {exactly: *big, says: "cannot allocate all claims: too few free devices for request r of claim c1"}
  - {exactly: {selectors: [{cel: {expression: 'device.attributes["d.io"].no'}}]}, says: "claim shop/c2: selector #0: CEL runtime error: no such key: no"}
  - {exactly: {selectors: [{cel: {expression: 'device.'}}]}, says: CEL compile error}
- name: impossible requests
  devices: [{name: a}]
  claims:
  - {exactly: {selectors: [{cel: {expression: 'false'}}]}, says: no device matches request r}
  - {exactly: {deviceClassName: tpu}, says: device class tpu does not exist}
  - {exactly: {count: 9223372036854775807}, says: the limit of 32 devices in claim c2 is exceeded}
  - {requests: [{name: r, exactly: &one {deviceClassName: gpu}}, {name: s, exactly: *one}], says: too few free devices for all requests together}
  - {requests: [], gets: ""}
- name: backtracking
  devices: [{name: a, attributes: {big: {bool: true}}}, {name: b, attributes: {big: {bool: false}}}]
  claims:
  - requests: [{name: r, exactly: *one}, {name: s, exactly: {deviceClassName: gpu, selectors: [{cel: {expression: 'device.attributes["d.io"].big'}}]}}]
    gets: r=b s=a
- name: all devices and admin access
  devices: [{name: a}, {name: b}]
  claims:
  - {exactly: {adminAccess: true}, gets: r=a}
  - {exactly: {}, gets: r=a}
  - {exactly: {allocationMode: All}, says: cannot allocate all claims}
  - {exactly: {allocationMode: All, adminAccess: true}, gets: r=a r=b}
- name: constraints
  devices:
  - {name: a}
  - {name: b, attributes: {numa: {int: 0}}}
  - {name: c, attributes: {numa: {int: 1}}}
  - {name: d, attributes: {d.io/numa: {int: 1}}}
  - {name: e, attributes: {numa: {int: 1}}}
  - {name: f, attributes: {numa: {int: 0}}}
  - {name: g, attributes: {numa: {string: "0"}}}
  - {name: h, attributes: {numa: {int: 2}}}
  claims:
  - {exactly: {count: 3}, constraints: [{matchAttribute: d.io/numa}], gets: r=c r=d r=e}
  - {exactly: {count: 2}, constraints: [{distinctAttribute: d.io/numa, requests: [r]}], gets: r=b r=g}
  - {exactly: {count: 2}, constraints: [{matchAttribute: d.io/numa}], says: no combination of free devices}
- name: prioritized list
  devices: [{name: a}, {name: b}, {name: c}]
  claims:
  - {requests: &list [{name: r, firstAvailable: [{name: two, deviceClassName: gpu, count: 2}, {name: one, deviceClassName: gpu}]}], gets: r/two=a r/two=b}
  - {requests: *list, gets: r/one=c}
- name: taints
  devices: [{name: a, taints: [{key: hot, effect: NoSchedule}]}, {name: b, taints: [{key: old, effect: None}]}]
  claims:
  - {exactly: {}, gets: r=b}
  - {exactly: {}, says: untolerated device taint}
  - {exactly: {tolerations: [{key: hot, operator: Exists}]}, gets: r=a}
- name: partitions
  slice: {sharedCounters: [{name: card, counters: {memory: {value: 2Gi}}}]}
  devices:
  - {name: left, consumesCounters: &half [{counterSet: card, counters: {memory: {value: 1Gi}}}]}
  - {name: whole, consumesCounters: [{counterSet: card, counters: {memory: {value: 2Gi}}}]}
  - {name: right, consumesCounters: *half}
  claims:
  - {exactly: {count: 2}, gets: r=left r=right}
  - {exactly: {}, says: too few free devices}
- name: shares
  devices:
  - {name: a, allowMultipleAllocations: true, capacity: {bw: {value: "10", requestPolicy: {default: "2", validRange: {min: "2", step: "2", max: "6"}}}}}
  claims:
  - {exactly: {capacity: {requests: {bw: "7"}}}, says: no device matches}
  - {exactly: {capacity: {requests: {other: "1"}}}, says: no device matches}
  - {exactly: &five {capacity: {requests: {bw: "5"}}}, gets: r=a}
  - {exactly: *five, says: too few free devices}
  - {requests: [{name: r, exactly: *one}, {name: s, exactly: *one}, {name: t, exactly: *one}], says: no combination}
  - {requests: [{name: r, exactly: *one}, {name: s, exactly: *one}], gets: r=a s=a}
  - {exactly: {}, says: too few free devices}
- name: shares from a list of values, or without a policy
  devices:
  - {name: a, allowMultipleAllocations: true, capacity: {bw: {value: "5", requestPolicy: {default: "1", validValues: ["1", "4"]}}, mem: {value: "9"}}}
  claims:
  - {exactly: {capacity: {requests: {mem: "-1"}}}, says: no device matches}
  - {exactly: &two {capacity: {requests: {bw: "2", mem: "1"}}}, gets: r=a}
  - {exactly: *two, says: too few free devices}
  - {exactly: {}, says: too few free devices}
- name: nodes per device
  slice: {nodeName: null, perDeviceNodeSelection: true}
  devices:
  - {name: a, nodeName: n2}
  - {name: b, nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1]}]}]}}
  - {name: c, allNodes: true}
  claims: [{exactly: {allocationMode: All}, gets: r=b r=c}]
- name: incomplete pool
  slice: {pool: {name: n1, resourceSliceCount: 2}}
  devices: [{name: a}]
  claims: [{exactly: {}, says: resource pool d.io/n1 is incomplete}]
- name: duplicate device
  devices: [{name: a}, {name: a}]
  claims: [{exactly: {}, says: "is invalid: duplicate name a in devices"}]
- name: unknown counter
  devices: [{name: a, consumesCounters: *half}]
  claims: [{exactly: {}, says: "is invalid: counter card/memory not found"}]

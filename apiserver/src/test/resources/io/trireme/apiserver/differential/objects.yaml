# Valid objects of every kind. The generator edits them. Each is also stored, with its status, as the target of updates.
- {apiVersion: v1, kind: ConfigMap, metadata: {name: x}, data: {a: a}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: fixed}, data: {a: a}, immutable: true}
- {apiVersion: v1, kind: Secret, metadata: {name: x}, data: {a: YQ==}}
- {apiVersion: v1, kind: Secret, metadata: {name: tls}, type: kubernetes.io/tls, immutable: true, data: {tls.crt: YQ==, tls.key: YQ==}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: x}}
- {apiVersion: v1, kind: Namespace, metadata: {name: x}}
- {apiVersion: v1, kind: Endpoints, metadata: {name: x}, subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{name: a, port: 80}]}]}
- {apiVersion: v1, kind: Event, metadata: {name: x}, involvedObject: {kind: Pod, name: a, namespace: test}, reason: a}
- {apiVersion: v1, kind: Event, metadata: {name: timed}, involvedObject: {kind: Pod, name: a, namespace: test}, reason: a, action: a, reportingComponent: a, reportingInstance: a, eventTime: "2020-01-01T00:00:00.000000Z"}
- {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: new}, regarding: {kind: Pod, name: a, namespace: test}, type: Normal, reason: a, action: a, reportingController: a, reportingInstance: a, eventTime: "2020-01-01T00:00:00.000000Z"}
- {apiVersion: v1, kind: LimitRange, metadata: {name: x, namespace: limits}, spec: {limits: [{type: Container, min: {cpu: 100m}, max: {cpu: "2"}}]}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: x, namespace: limits}, spec: {hard: {pods: "1"}}}
- {apiVersion: v1, kind: Node, metadata: {name: x}}
- {apiVersion: v1, kind: Node, metadata: {name: ranged}, spec: {podCIDR: 192.0.2.0/24, providerID: a, taints: [{key: a, effect: NoSchedule}]}, status: {addresses: [{type: InternalIP, address: 192.0.2.1}], capacity: {cpu: "1"}}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: x}, spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: bound}, spec: {accessModes: [ReadWriteOnce], storageClassName: a, volumeName: a, resources: {requests: {storage: "1"}}}, status: {phase: Bound, capacity: {storage: "1"}}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: x}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: a, volumeHandle: a}}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: local}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, local: {path: /a}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}}
- {apiVersion: v1, kind: Pod, metadata: {name: x}, spec: &pod {containers: [{name: a, image: "a:1"}], volumes: [{name: a, emptyDir: {}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: gated}, spec: {containers: [{name: a, image: "a:1"}], schedulingGates: [{name: a}], nodeSelector: {a: a}, activeDeadlineSeconds: 10}}
- apiVersion: v1
  kind: Pod
  metadata: {name: running, labels: {a: a}}
  spec:
    nodeName: a
    restartPolicy: OnFailure
    resourceClaims: [{name: a, resourceClaimName: a}]
    initContainers: [{name: b, image: "a:1", restartPolicy: Always}]
    containers: [{name: a, image: "a:1", ports: [{name: a, containerPort: 80}], resources: {requests: {cpu: 100m, memory: 1Mi}, limits: {cpu: "1", memory: 1Gi}}}]
  status:
    phase: Running
    containerStatuses: [{name: a, image: "a:1", imageID: a, ready: true, restartCount: 0, state: {running: {}}, resources: {}}]
- {apiVersion: v1, kind: PodTemplate, metadata: {name: x}, template: &template {metadata: {labels: {a: a}}, spec: *pod}}
- {apiVersion: v1, kind: PodTemplate, metadata: {name: windows}, template: {spec: {os: {name: windows}, hostNetwork: true, containers: [{name: a, image: a}]}}}
- {apiVersion: v1, kind: PodTemplate, metadata: {name: users}, template: {spec: {os: {name: linux}, hostUsers: false, resources: {limits: {cpu: "1"}}, containers: [{name: a, image: a}]}}}
- {apiVersion: v1, kind: ReplicationController, metadata: {name: x}, spec: {template: *template}}
- {apiVersion: v1, kind: Service, metadata: {name: x}, spec: {ports: [{name: a, port: 80}]}}
- {apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None, selector: {a: a}}}
- {apiVersion: v1, kind: Service, metadata: {name: external}, spec: {type: ExternalName, externalName: example.org}}
- {apiVersion: v1, kind: Service, metadata: {name: balanced}, spec: {type: LoadBalancer, externalTrafficPolicy: Local, sessionAffinity: ClientIP, ports: [{name: a, port: 80}]}}
- {apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.local.example.org}, spec: {group: local.example.org, version: v1, groupPriorityMinimum: 1, versionPriority: 1}}
- {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: x}, revision: 1, data: {a: a}}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: &workload {selector: {matchLabels: {a: a}}, template: *template}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: x}, spec: *workload}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: x}, spec: *workload}
- {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: x}, spec: *workload}
- {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: claims}, spec: {serviceName: a, updateStrategy: {type: RollingUpdate}, selector: {matchLabels: {a: a}}, template: *template, volumeClaimTemplates: [{metadata: {name: b}, spec: *claim}]}}
- {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: v1}, spec: &scaled {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 10}}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: x}, spec: *scaled}
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata: {name: metrics}
  spec:
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}
    maxReplicas: 10
    metrics:
    - {type: External, external: {metric: {name: a}, target: {type: Value, value: "1"}}}
    - {type: Object, object: {describedObject: {kind: A, name: a}, metric: {name: a}, target: {type: Value, value: "1"}}}
    - {type: Pods, pods: {metric: {name: a}, target: {type: AverageValue, averageValue: "1"}}}
    - {type: ContainerResource, containerResource: {name: cpu, container: a, target: {type: Utilization, averageUtilization: 1}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: x}, spec: &job {template: &once {spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}]}}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: indexed}, spec: {completionMode: Indexed, completions: 10, parallelism: 10, backoffLimitPerIndex: 1, template: *once}, status: {startTime: "2020-01-01T00:00:00Z", active: 1}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: suspended}, spec: {suspend: true, manualSelector: true, selector: {matchLabels: {a: a}}, template: {metadata: {labels: {a: a}}, spec: {restartPolicy: OnFailure, containers: [{name: a, image: "a:1"}]}}}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: x}, spec: {schedule: "* * * * *", jobTemplate: {spec: *job}}}
- {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: x}, spec: {signerName: example.org/a, usages: [client auth], request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHUk1FVUNBUUF3RWpFUU1BNEdBMVVFQXd3SGMyOXRaVzl1WlRBcU1BVUdBeXRsY0FNaEFJenVuV1I2eURXRwpOUHI5amgrenloVC91SWpLNElsVGtHbittU2pGb2dnc29BQXdCUVlESzJWd0EwRUFCMUsvZE1FQUNmZ3J6ZUdiCitOdDMxak1JbWRrZ0llVWRjcW1sUklpVmgzd1ltTnJaQXF6ZmhXakNKWXk4b1ZRRHprVWNDdnVlalZsSElkcFYKOWtZTURRPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==}}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: x}, spec: {controller: example.org/a}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: x}, spec: {rules: [{host: example.org, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}]}}]}}
- {apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: {name: 192.0.2.1}, spec: {parentRef: {group: example.org, resource: as, name: a}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: x}, spec: {podSelector: {}}}
- {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: x}, spec: {cidrs: [10.0.0.0/25]}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: x}, spec: {minAvailable: 1, selector: {matchLabels: {b: b}}}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: x}, rules: &rules [{verbs: [get], apiGroups: [""], resources: [pods]}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: x}, rules: *rules}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: x}, roleRef: {kind: ClusterRole, name: x}, subjects: [{kind: User, name: a}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: x}, roleRef: {kind: Role, name: x}, subjects: [{kind: ServiceAccount, name: a}]}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: x}, spec: {}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: x}, spec: {drivers: [{name: a, nodeID: a}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: x}, storageClassName: a}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: x}, provisioner: example.org/a}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: x}, spec: {attacher: a, nodeName: a, source: {persistentVolumeName: a}}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: x}, driverName: a, parameters: {a: a}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicy
  metadata: {name: x}
  spec:
    reinvocationPolicy: Never
    matchConstraints: &match {resourceRules: &unused [{operations: [CREATE], apiGroups: [unused.example.org], apiVersions: [v1], resources: [as]}]}
    mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/a'}]"}}]
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: x}, spec: {policyName: x}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: x}, spec: {matchConstraints: *match, validations: [{expression: "true"}]}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: x}, spec: {policyName: x, validationActions: [Deny]}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: x}, webhooks: [{name: a.example.org, sideEffects: None, admissionReviewVersions: [v1], rules: *unused, clientConfig: {url: "https://127.0.0.1:1"}}]}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: x}, webhooks: [{name: a.example.org, sideEffects: None, admissionReviewVersions: [v1], rules: *unused, clientConfig: {service: {namespace: a, name: a}}}]}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: things.example.org}
  spec:
    group: example.org
    scope: Namespaced
    names: {plural: things, kind: Thing}
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {a: {type: string}, b: {type: array, items: {type: object}}}}}}]
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: x}, value: 2}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: x}, spec: {holderIdentity: a}}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: x}, handler: a}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: x}, addressType: IPv4, endpoints: [{addresses: [192.0.2.1]}], ports: [{name: a, port: 80}]}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: x}, spec: {}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: x}, spec: &devices {devices: {requests: [{name: a, exactly: {deviceClassName: a}}]}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: allocated}, spec: *devices, status: {allocation: {devices: {results: [{request: a, driver: a, pool: a, device: a}]}}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: x}, spec: {spec: *devices}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: x}, spec: {driver: a, nodeName: a, pool: {name: a, generation: 1, resourceSliceCount: 1}, devices: [{name: a}]}}
- {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: FlowSchema, metadata: {name: x}, spec: {priorityLevelConfiguration: {name: x}, rules: [{subjects: [{kind: User, user: {name: a}}], nonResourceRules: [{verbs: [get], nonResourceURLs: [/a]}]}]}}
- {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: PriorityLevelConfiguration, metadata: {name: x}, spec: {type: Limited, limited: {limitResponse: {type: Queue, queuing: {}}}}}
- {apiVersion: example.org/v1, kind: Widget, metadata: {name: x}, spec: {name: a, fixed: a}}

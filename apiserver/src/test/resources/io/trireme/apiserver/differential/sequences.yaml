# The objects that generated sequences write. In a template, a field whose name begins with ~ is optional, {$one: [...]} is one of the
# values, and {$some: [...]} is a list of some of them, in any order.
metadata:
  ~labels: &map {~k: &text {$one: [u, v]}, ~l: *text}
  ~annotations: *map
  ~finalizers: {$some: [example.org/a, example.org/b]}
  ~ownerReferences: {$some: [{apiVersion: v1, kind: Node, name: *text, uid: "1", ~controller: true}, {apiVersion: v1, kind: Node, name: b, uid: "2"}]}
scale: {apiVersion: autoscaling/v1, kind: Scale, spec: {replicas: &count {$one: [0, 1, 2]}}}
deleteOptions: {propagationPolicy: Background, gracePeriodSeconds: 0}

# Every third sequence writes an object of objects.yaml with the metadata above, except for these kinds.
excluded:
  APIService: &raced The API server's own controllers write it at their own pace.
  CustomResourceDefinition: *raced
  FlowSchema: *raced
  ServiceCIDR: *raced
  IPAddress: Its name must be an address.
  MutatingAdmissionPolicy: &new Kubernetes 1.34 does not serve it.
  MutatingAdmissionPolicyBinding: *new

# The other sequences write one of these. "versions" has a template for each collection that serves the object.
subjects:
- versions:
    /api/v1/namespaces/test/configmaps: {apiVersion: v1, kind: ConfigMap, ~data: *map, ~binaryData: {~b: &bytes {$one: [YQ==, Yg==]}}}
- versions:
    /api/v1/namespaces/test/secrets: {apiVersion: v1, kind: Secret, ~type: Opaque, ~data: {~k: *bytes, ~b: *bytes}, ~stringData: *map}
- versions:
    /api/v1/namespaces/test/serviceaccounts:
      {apiVersion: v1, kind: ServiceAccount, ~secrets: &names {$some: [{name: a}, {name: b}, {name: c}]}, ~imagePullSecrets: *names, ~automountServiceAccountToken: &flag {$one: [true, false]}}
- subresources: [/status]
  versions:
    /api/v1/namespaces/test/services:
      apiVersion: v1
      kind: Service
      spec:
        ~type: {$one: [ClusterIP, NodePort]}
        ~selector: *map
        ~sessionAffinity: {$one: [None, ClientIP]}
        ~publishNotReadyAddresses: *flag
        ports: {$one: [[&http {name: a, port: 80, ~protocol: TCP, ~targetPort: {$one: [8080, web]}}], {$some: [*http, {name: b, port: 53, protocol: UDP}, {name: c, port: 443, ~appProtocol: *text}]}]}
      ~status:
        ~conditions: &conditions
          $some:
          - {type: A, status: {$one: ["True", "False"]}, reason: *text, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}
          - {type: B, status: "True", reason: *text, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}
- &deployment
  subresources: [/status, /scale]
  versions:
    /apis/apps/v1/namespaces/test/deployments:
      apiVersion: apps/v1
      kind: Deployment
      spec:
        ~replicas: *count
        ~paused: *flag
        ~strategy: {$one: [{type: Recreate}, {~type: RollingUpdate, ~rollingUpdate: {~maxSurge: {$one: [1, 50%]}}}]}
        selector: {matchLabels: {a: a}}
        template: &template
          metadata: {labels: {a: a, ~k: *text}, ~annotations: *map}
          spec:
            containers:
              $one:
              - - &main
                  name: a
                  image: &image {$one: ["a:1", "a:2"]}
                  ~args: &words {$some: [u, v, w]}
                  ~env: {$some: [{name: A, ~value: *text}, {name: B, value: *text}, {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
                  ~ports: {$some: [{containerPort: 80, ~name: web}, {containerPort: 53, protocol: UDP}]}
                  ~resources: {~limits: {~cpu: {$one: [1, "1", 2000m]}, ~memory: 1Gi}}
                  ~readinessProbe: {httpGet: {port: 80}, ~periodSeconds: 5}
              - [&sidecar {name: b, image: *image}]
              - [*sidecar, *main]
            ~nodeSelector: *map
            ~securityContext: {~runAsUser: *count}
            ~volumes: {$some: [{name: a, emptyDir: {~medium: Memory}}, {name: b, configMap: {name: *text}}]}
      ~status: {~replicas: *count, ~conditions: *conditions}
- *deployment
- subresources: [/status, /scale]
  versions:
    /apis/apps/v1/namespaces/test/statefulsets:
      apiVersion: apps/v1
      kind: StatefulSet
      spec:
        ~replicas: *count
        ~updateStrategy: {~type: RollingUpdate, ~rollingUpdate: {~partition: *count}}
        selector: {matchLabels: {a: a}}
        template: *template
        volumeClaimTemplates: [{metadata: {name: c}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
      ~status: {~replicas: *count, ~conditions: *conditions}
- subresources: [/status]
  versions:
    /api/v1/namespaces/test/pods:
      apiVersion: v1
      kind: Pod
      spec: {containers: [{name: a, image: *image}], ~activeDeadlineSeconds: 10}
      ~status: {~message: *text, ~conditions: *conditions, ~podIPs: [{ip: 192.0.2.1}]}
- subresources: [/status]
  versions:
    /api/v1/nodes:
      apiVersion: v1
      kind: Node
      ~spec: {~unschedulable: *flag, ~taints: {$some: [{key: a, effect: NoSchedule}, {key: b, effect: NoSchedule}]}}
      ~status: {~capacity: {~cpu: {$one: ["1", "2"]}}, ~conditions: *conditions, ~nodeInfo: {~osImage: *text}, ~addresses: {$some: [{type: Hostname, address: *text}, {type: InternalIP, address: 192.0.2.1}]}}
- converted: true
  versions:
    /apis/autoscaling/v1/namespaces/test/horizontalpodautoscalers:
      apiVersion: autoscaling/v1
      kind: HorizontalPodAutoscaler
      spec: {scaleTargetRef: &target {apiVersion: apps/v1, kind: Deployment, name: *text}, maxReplicas: &limit {$one: [50, 60]}, ~minReplicas: 2, ~targetCPUUtilizationPercentage: *limit}
    /apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers:
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      spec: {scaleTargetRef: *target, maxReplicas: *limit, ~minReplicas: 2, ~metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: *limit}}}]}
- &custom
  subresources: [/status, /scale]
  versions:
    /apis/example.org/v1/namespaces/test/gadgets: &gadget
      apiVersion: example.org/v1
      kind: Gadget
      ~extra: *text
      ~spec: &spec
        ~replicas: *count
        ~mode: *text
        ~note: {$one: [u, null]}
        ~port: {$one: [1, web]}
        ~list: *words
        ~set: *words
        ~map: *map
        ~atomic: *map
        ~struct: *map
        ~structs: {~a: *map, ~b: *map}
        ~keyed: {$some: [{port: 1, ~protocol: TCP, ~set: *words}, {port: 1, protocol: UDP}, {port: 2, ~map: *map}]}
        ~free: {~a: {$one: [u, 1.5, *map, *words]}, ~b: {~c: *map}}
        ~any: {$one: [u, *map]}
        ~embedded: {apiVersion: v1, kind: ConfigMap, ~metadata: {~name: a, ~labels: *map, ~finalizers: {$some: [example.org/a, example.org/b]}}, ~data: *map}
      ~status: &status {~replicas: *count, ~conditions: *conditions}
- *custom
- *custom
- subresources: [/status]
  versions:
    /apis/example.org/v1/namespaces/test/gadgets: *gadget
    /apis/example.org/v2/namespaces/test/gadgets: {apiVersion: example.org/v2, kind: Gadget, ~spec: *spec, ~status: *status}

definition:
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: gadgets.example.org}
  spec:
    group: example.org
    scope: Namespaced
    names: {plural: gadgets, kind: Gadget}
    versions:
    - name: v1
      served: true
      storage: true
      subresources: &subresources {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
      schema: &schema
        openAPIV3Schema:
          type: object
          properties:
            extra: &string {type: string}
            spec:
              type: object
              properties:
                replicas: {type: integer}
                mode: {type: string, default: u}
                note: {type: string, nullable: true}
                port: {x-kubernetes-int-or-string: true}
                list: {type: array, items: *string}
                set: &set {type: array, items: *string, x-kubernetes-list-type: set}
                map: &strings {type: object, additionalProperties: *string}
                atomic: {type: object, additionalProperties: *string, x-kubernetes-map-type: atomic}
                struct: &struct {type: object, properties: {k: *string, l: *string}}
                structs: {type: object, additionalProperties: *struct}
                keyed:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [port, protocol]
                  items: {type: object, required: [port], properties: {port: {type: integer}, protocol: {type: string, default: TCP}, set: *set, map: *strings}}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
                any: {x-kubernetes-preserve-unknown-fields: true}
                embedded: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
            status:
              type: object
              properties:
                replicas: {type: integer}
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {type: object, required: [type], properties: {type: *string, status: *string, reason: *string, message: *string, lastTransitionTime: *string}}
    - {name: v2, served: true, storage: false, subresources: *subresources, schema: *schema}

# Objects that the generated ones refer to. They are stored first.
- {apiVersion: v1, kind: Namespace, metadata: {name: test}}
- {apiVersion: v1, kind: Namespace, metadata: {name: limits}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: test}, automountServiceAccountToken: false}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: a, namespace: test}, automountServiceAccountToken: false, imagePullSecrets: [{name: pull}]}
- {apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: "64", memory: 64Gi}, declaredFeatures: [InPlacePodLevelResourcesVerticalScaling, InPlacePodVerticalScalingInitContainers]}}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: a}, value: 1}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: a}, handler: a, overhead: {podFixed: {cpu: 100m}}, scheduling: {nodeSelector: {a: a}}}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: a}, provisioner: example.org/a, allowVolumeExpansion: true}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.org}
  spec:
    group: example.org
    scope: Namespaced
    names: {plural: widgets, kind: Widget}
    versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              minProperties: 1
              maxProperties: 8
              required: [name]
              properties:
                name: {type: string, minLength: 1, maxLength: 8, pattern: '^[a-z]+$'}
                mode: {type: string, enum: [a, b], default: a}
                count: {type: integer, format: int32, minimum: 1, maximum: 100, exclusiveMaximum: true}
                even: {type: integer, multipleOf: 2}
                ratio: {type: number, minimum: 0, exclusiveMinimum: true, maximum: 1.5, multipleOf: 0.5}
                note: {type: string, nullable: true}
                port: {x-kubernetes-int-or-string: true}
                fixed: {type: string, maxLength: 8, x-kubernetes-validations: [{rule: self == oldSelf}]}
                tags: {type: array, minItems: 1, maxItems: 2, x-kubernetes-list-type: set, items: {type: string, maxLength: 4}}
                ports:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [port, protocol]
                  items:
                    type: object
                    required: [port]
                    properties: {port: {type: integer, minimum: 1}, protocol: {type: string, default: TCP}}
                labels: {type: object, minProperties: 1, maxProperties: 2, additionalProperties: {type: string, minLength: 1}}
                box: {type: object, minProperties: 2, maxProperties: 2, required: [a], properties: {a: {type: integer, maximum: 5}, b: {type: boolean}, c: {type: string, enum: [a]}}}
                one: {type: object, properties: {a: {type: string}, b: {type: integer}}, oneOf: [{required: [a]}, {required: [b]}]}
                any: {type: object, properties: {a: {type: string}, b: {type: integer}}, anyOf: [{required: [a]}, {properties: {b: {minimum: 2}}, required: [b]}]}
                all: {type: integer, allOf: [{minimum: 1}, {maximum: 10}], not: {enum: [2]}}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
                embedded:
                  type: object
                  x-kubernetes-embedded-resource: true
                  x-kubernetes-preserve-unknown-fields: true
                  properties: {apiVersion: {type: string}, kind: {type: string}, metadata: {type: object, properties: {name: {type: string}}}}
            status:
              type: object
              properties: {count: {type: integer, minimum: 0}, phase: {type: string, enum: [a, b]}}

# The material of DefinitionSequenceGenerator. A version declares each field of spec with one of
# its schemas, or not at all. Objects get any of its values, whatever the schema says.
fields:
  size:
    schemas:
      - {type: integer}
      - {type: integer, default: 3}
      - {type: integer, default: 4, minimum: 2, maximum: 5}
      - {type: integer, x-kubernetes-validations: [{rule: self >= oldSelf}]}
      - {type: integer, x-kubernetes-validations: [{rule: self % 2 == 0, reason: FieldValueForbidden}]}
      - {x-kubernetes-int-or-string: true}
    values: [0, 1, 2, 2, 4, 4, 7, -1, null, many]
  color:
    schemas:
      - {type: string}
      - {type: string, default: red}
      - {type: string, default: blue, enum: [red, blue]}
      - {type: string, maxLength: 3}
      - {type: string, maxLength: 9, x-kubernetes-validations: [{rule: self == oldSelf}]}
      - type: string
        maxLength: 9
        x-kubernetes-validations:
          - {rule: "self == 'red' || oldSelf.hasValue()", optionalOldSelf: true}
    values: [red, red, red, blue, blue, green, "", null]
  note:
    schemas:
      - {type: string}
      - {type: string, nullable: true}
      - {type: string, nullable: true, default: none}
      - {type: string, default: none}
      - {type: string, format: date}
      - {type: number}
      - {x-kubernetes-preserve-unknown-fields: true}
    values: ["2020-01-02", "2020-01-02", text, 1.5, 2.0, null, null]
  ports:
    schemas:
      - type: array
        items: {type: object, properties: {name: {type: string}, port: {type: integer}}}
      - {type: array, x-kubernetes-preserve-unknown-fields: true, items: {type: object}}
      - type: array
        x-kubernetes-list-type: map
        x-kubernetes-list-map-keys: [name]
        items:
          type: object
          required: [name]
          properties: {name: {type: string}, port: {type: integer, default: 80}}
      - type: array
        maxItems: 1
        x-kubernetes-list-type: map
        x-kubernetes-list-map-keys: [name]
        items:
          type: object
          properties: {name: {type: string, default: a}, port: {type: integer, maximum: 100}}
      - type: array
        maxItems: 9
        x-kubernetes-list-type: map
        x-kubernetes-list-map-keys: [name]
        x-kubernetes-validations: [{rule: size(self) < 2}]
        items:
          type: object
          required: [name]
          properties:
            name: {type: string}
            port: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}
    values:
      - []
      - [{name: a}]
      - [{name: a, port: 443}]
      - [{name: a, port: 80}, {name: b, port: 443}]
      - [{name: b, port: 443}, {name: a, port: 80}]
      - [{name: a, port: 1}, {name: a, port: 2}]
      - [{port: 8, extra: true}]
      - null
  tags:
    schemas:
      - {type: array, items: {type: string}}
      - {type: array, x-kubernetes-list-type: set, items: {type: string}}
      - {type: array, default: [x], items: {type: string, default: z, maxLength: 1}}
      - type: array
        maxItems: 9
        items: {type: string, maxLength: 9, x-kubernetes-validations: [{rule: self != 'long'}]}
    values: [[], [x], [x, z], [z, x], [x, x], [long], [x, long], [x, null], null]
  limits:
    schemas:
      - {type: object, additionalProperties: {type: integer}}
      - {type: object, maxProperties: 1, additionalProperties: {type: integer, default: 1, maximum: 5}}
      - {type: object, x-kubernetes-preserve-unknown-fields: true}
      - {type: object, default: {}, properties: {cpu: {type: integer, default: 2}}}
      - {type: object, required: [disk], properties: {cpu: {type: integer}, disk: {type: integer}}}
      - type: object
        oneOf: [{required: [cpu]}, {required: [disk]}]
        properties: {cpu: {type: integer}, disk: {type: integer}}
      - type: object
        x-kubernetes-map-type: atomic
        properties:
          cpu: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}
          disk: {type: integer}
    values: [{}, {cpu: 1}, {cpu: 9}, {disk: 1}, {cpu: 1, disk: 9}, {cpu: null}, null]
  template:
    schemas:
      - {type: object, x-kubernetes-preserve-unknown-fields: true}
      - {type: object, x-kubernetes-preserve-unknown-fields: true, x-kubernetes-embedded-resource: true}
      - type: object
        x-kubernetes-embedded-resource: true
        properties:
          kind: {type: string, default: Pod}
          metadata: {type: object, default: {name: made}, properties: {name: {type: string, default: named}}}
      - {type: object, properties: {kind: {type: string}, metadata: {type: object}}}
    values:
      - {apiVersion: v1, kind: Pod, spec: {a: 1}}
      - {apiVersion: v1, kind: Pod, metadata: {name: p, labels: {a: b}, unknown: 1}}
      - {apiVersion: v1, kind: Pod, metadata: {}}
      - {apiVersion: v1, kind: Pod, metadata: {name: p, labels: 1}}
      - {apiVersion: v1}
      - null

# What the schema of spec says besides its fields.
specs:
  - {}
  - {}
  - {default: {}}
  - {x-kubernetes-preserve-unknown-fields: true}
  - {required: [color]}
  - {maxProperties: 3}
  - x-kubernetes-validations: [{rule: "!has(self.size) || has(self.color)", fieldPath: .color}]

# The rest of a version.
statusSchemas:
  - {type: object, properties: {size: {type: integer}, phase: {type: string}}}
  - {type: object, properties: {size: {type: integer, maximum: 1}}}
  - {type: object, default: {}, properties: {phase: {type: string, default: New, enum: [New, Done]}}}
subresources:
  - {}
  - {status: {}}
  - {status: {}, scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
statuses: [{size: 1}, {size: 2, phase: Done}, {phase: Lost}, {size: -1}]

# Kubernetes rejects versions that have the same selectable fields but different schemas.
selectableFields:
  v1beta1: [{jsonPath: .probe}, {jsonPath: .spec.color}]
  v1: [{jsonPath: .spec.color}]
  v2: [{jsonPath: .spec.color}, {jsonPath: .probe}]

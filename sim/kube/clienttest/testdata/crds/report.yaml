apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: reports.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Report, plural: reports, singular: report, shortNames: [rep]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Every, type: string, jsonPath: .spec.every}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              every: {type: string}
          status:
            type: object
            properties:
              completed: {type: integer}
              failedPods: {type: integer}

# Sends the logs of all pods to OpenSearch: kubectl apply -k . (`help container-logs`).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: conveyor-logs
resources:
  - daemonset.yaml
configMapGenerator:
  - { name: pipelines, files: [pipelines/kubernetes.yaml, pipelines/opensearch.yaml] }
secretGenerator:
  - { name: opensearch, envs: [opensearch.env] }
images:
  # Set newName to the image in your registry.
  - { name: conveyor-etl-router, newName: conveyor-etl-router, newTag: 0.9.0 }

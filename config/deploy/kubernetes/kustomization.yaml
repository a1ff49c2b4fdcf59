# The whole cluster: kubectl apply -k . (`help kubernetes`).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - certificates.yaml
  - conveyor.yaml
  - workers.yaml
images:
  # Set newName to the image in your registry.
  - { name: conveyor-etl-router, newName: conveyor-etl-router, newTag: 0.9.0 }

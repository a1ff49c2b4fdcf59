# Restores a backup into a new volume for the pod conveyor-1 (`help kubernetes`).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - restore.yaml
images:
  # Set newName to the image in your registry.
  - { name: conveyor-etl-router, newName: conveyor-etl-router, newTag: 0.9.0 }

apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - lockstep.yaml
# No image is published. Name the one that you built and pushed.
images:
  - name: lockstep
    newName: registry.example/lockstep
    newTag: 0.7.0-SNAPSHOT

# Three nodes of placed on your own Cassandra. docs/kubernetes.md has the steps, also for the two secrets.
# Enter your image here and your settings in settings.env. Then run: kubectl apply -k deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: placed

images:
  - name: placed
    newName: registry.example.org/placed
    newTag: "1"

resources:
  - namespace.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml

# The ConfigMap's name ends in a hash of the settings, so a changed setting replaces the pods one by one.
configMapGenerator:
  - name: placed
    envs: [settings.env]

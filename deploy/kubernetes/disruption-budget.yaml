# The maintenance of machines, such as kubectl drain, stops only one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: placed
spec:
  maxUnavailable: 1
  # A pod that is not ready gets no players, so it must not hold up the repair of its machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: placed

# The service for players. Point your ingress here.
apiVersion: v1
kind: Service
metadata:
  name: placed
spec:
  selector:
    app.kubernetes.io/name: placed
  ports:
    - {name: http, port: 80, targetPort: http}
---
# This name resolves to the addresses of all pods. Nodes find each other by it, and Prometheus finds the nodes.
apiVersion: v1
kind: Service
metadata:
  name: placed-nodes
spec:
  clusterIP: None
  # A node that has lost the others is not ready, and they must still find it.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: placed
  ports:
    - {name: admin, port: 8081, targetPort: admin}
    - {name: gossip, port: 7946, targetPort: gossip}
    - {name: messages, port: 7947, targetPort: messages}

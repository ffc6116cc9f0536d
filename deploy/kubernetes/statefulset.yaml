# The nodes keep nothing but caches. They are a StatefulSet because that starts its pods one after the other:
# only one process at a time may create Cassandra's tables.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: placed
spec:
  replicas: 3
  serviceName: placed-nodes
  podManagementPolicy: OrderedReady
  # The ingress has this long to learn of a new pod, before the next one stops.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: placed
  template:
    metadata:
      labels:
        app.kubernetes.io/name: placed
    spec:
      terminationGracePeriodSeconds: 90
      # Otherwise Kubernetes adds variables for each service, and their names begin like placed's own.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # Two pods share a machine only if each usable machine has one already.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: placed
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: placed
      containers:
        - name: placed
          image: placed
          args:
            - serve
            - --listen=:8080
            - --admin-listen=:8081
            - --data-dir=/var/lib/placed
            - --store=cassandra
            - --cluster-host=$(POD_IP)
            - --join=placed-nodes:7946
            # Kubernetes sends SIGTERM before the ingress has dropped the pod, so the node keeps accepting connections.
            - --drain-notice=10s
            - --log-format=json
          envFrom:
            - configMapRef: {name: placed}
            - secretRef: {name: placed}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # These are named so that no pod starts without them. Each node would otherwise make its own.
            - name: PLACED_SESSION_KEY
              valueFrom:
                secretKeyRef: {name: placed, key: PLACED_SESSION_KEY}
            - name: PLACED_ADMIN_TOKEN
              valueFrom:
                secretKeyRef: {name: placed, key: PLACED_ADMIN_TOKEN}
            - name: PLACED_METRICS_TOKEN
              valueFrom:
                secretKeyRef: {name: placed, key: PLACED_METRICS_TOKEN}
          ports:
            - {name: http, containerPort: 8080}
            - {name: admin, containerPort: 8081}
            - {name: gossip, containerPort: 7946} # UDP too
            - {name: messages, containerPort: 7947}
          # A node opens its port only after it has reached Cassandra.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 300
          # A restart helps only a process that hangs.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # The plain /readyz fails on all nodes while Cassandra is down, and viewers would lose the board.
          readinessProbe:
            httpGet: {path: "/readyz?for=balancer", port: http}
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 4
          # placed reads its memory limit. There is no CPU limit, because the others take a throttled node for faulty.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/placed}
            - {name: tmp, mountPath: /tmp}
            - {name: files, mountPath: /etc/placed, readOnly: true}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: files
          secret:
            secretName: placed-files
            defaultMode: 0440 # placed refuses a secret that everybody can read

# Three nodes that share one board on Cassandra, with HAProxy in front, and Prometheus. In this folder:
#   ./secrets > .env && docker compose up --build
# The board is at http://localhost:8080. docs/install.md lists the other addresses.
# The board and its backup are on one machine, so this is only for trying things out. For several machines, see
# docs/cluster.md.
name: placed

x-node: &node
  image: placed
  pull_policy: never # placed-1 builds it
  restart: on-failure # a drained node exits with code 0 and must not restart by itself
  stop_grace_period: 90s
  environment:
    PLACED_SESSION_KEY: ${PLACED_SESSION_KEY:?run ./secrets > .env first}
    PLACED_ADMIN_TOKEN: ${PLACED_ADMIN_TOKEN:?run ./secrets > .env first}
    PLACED_METRICS_TOKEN: ${PLACED_METRICS_TOKEN:?run ./secrets > .env first}
    # The host's link begins with this address. If players use other machines, add the variable to .env.
    PLACED_PUBLIC_URL: ${PLACED_PUBLIC_URL:-http://localhost:8080}
    PLACED_ADMIN_LISTEN: ":8081"
    PLACED_STORE: cassandra
    PLACED_CASSANDRA_HOSTS: cassandra
    PLACED_JOIN: 172.30.9.11:7946,172.30.9.12:7946,172.30.9.13:7946
    # Cluster traffic uses only the internal network "nodes", which just the nodes and Cassandra join.
    # Without this line, the nodes derive keys from the session key. All three must then restart together.
    PLACED_INSECURE: "true"
    # Trust client addresses only from HAProxy.
    PLACED_TRUSTED_PROXIES: 172.30.8.10/32
    PLACED_DRAIN_NOTICE: 2s
    PLACED_BACKUP_TO: /backups
  volumes:
    - backups:/backups
  ulimits:
    nofile: 1048576

services:
  placed-1:
    <<: *node
    build: .. # only here, because parallel builds of one image name collide
    command: [serve, --cluster-host=172.30.9.11, --create-schema]
    ports: ["127.0.0.1:8081:8081"]
    networks:
      front: {ipv4_address: 172.30.8.11}
      nodes: {ipv4_address: 172.30.9.11}
    depends_on:
      cassandra: {condition: service_healthy}
  placed-2:
    <<: *node
    command: [serve, --cluster-host=172.30.9.12]
    ports: ["127.0.0.1:8082:8081"]
    networks:
      front: {ipv4_address: 172.30.8.12}
      nodes: {ipv4_address: 172.30.9.12}
    depends_on:
      placed-1: {condition: service_healthy} # it makes the tables
  placed-3:
    <<: *node
    command: [serve, --cluster-host=172.30.9.13]
    ports: ["127.0.0.1:8083:8081"]
    networks:
      front: {ipv4_address: 172.30.8.13}
      nodes: {ipv4_address: 172.30.9.13}
    depends_on:
      placed-1: {condition: service_healthy}

  cassandra:
    image: cassandra:5.0
    restart: unless-stopped
    # The durability promise needs settings that the image has no variables for.
    entrypoint: [bash, -c, "bash /durable /etc/cassandra/cassandra.yaml && exec docker-entrypoint.sh cassandra -f"]
    environment:
      MAX_HEAP_SIZE: 1G
      HEAP_NEWSIZE: 256M
    volumes:
      - ./cassandra/durable:/durable:ro
      - cassandra:/var/lib/cassandra
    networks: [nodes]
    stop_grace_period: 60s
    healthcheck:
      test: [CMD, cqlsh, -e, "SELECT release_version FROM system.local"]
      interval: 5s
      timeout: 10s
      start_period: 120s
      retries: 5

  balancer:
    image: haproxy:3.2
    restart: unless-stopped
    command: [haproxy, -db, -f, /placed.cfg]
    environment:
      BALANCER_ADDRESS: 172.30.8.10
      BALANCER_NODE1: 172.30.8.11:8080
      BALANCER_NODE2: 172.30.8.12:8080
      BALANCER_NODE3: 172.30.8.13:8080
      BALANCER_BIND: ":8080"
      BALANCER_KEEP_USER: "yes" # the image already runs as the user haproxy
    sysctls:
      net.ipv4.ip_local_port_range: 10000 60999
      net.ipv4.tcp_tw_reuse: 1
    volumes:
      - ../docs/proxy/haproxy.cfg:/placed.cfg:ro
    ulimits:
      nofile: 1048576
    ports: ["8080:8080"]
    networks:
      front: {ipv4_address: 172.30.8.10}
    depends_on: [placed-1, placed-2, placed-3]

  prometheus:
    image: prom/prometheus:v3.5.3
    restart: unless-stopped
    volumes:
      - ./prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    secrets: [metrics-token]
    ports: ["127.0.0.1:9090:9090"]
    networks: [front]

secrets:
  metrics-token:
    environment: PLACED_METRICS_TOKEN

# The nodes and HAProxy have fixed addresses. Other containers get theirs from ip_range, so they never take the address
# of a node that is down.
networks:
  front:
    ipam:
      config: [{subnet: 172.30.8.0/24, ip_range: 172.30.8.128/25}]
  nodes:
    internal: true
    ipam:
      config: [{subnet: 172.30.9.0/24, ip_range: 172.30.9.128/25}]

volumes:
  backups:
  cassandra:
  prometheus:

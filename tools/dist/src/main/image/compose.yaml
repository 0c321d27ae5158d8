# Three Heartwood nodes on one machine:
#
#   docker load --input heartwood-@version@*-image.tar
#   export REDISCLI_AUTH=a-long-random-password
#   docker compose up --detach
#   redis-cli -p 7101 SET user:1 alice      # or 7102, or 7103
#
# The dashboard is at http://127.0.0.1:7301/. Log in with the password, which is also its token.
#
# Other containers use port 6380 for plain clients, 6379 for cluster clients, and 7300 for metrics.
# To replace a Redis and keep port 6379, use the files of docs/start/three-nodes.md instead.
name: heartwood

x-node: &node
  image: heartwood:@version@
  pull_policy: never
  environment:
    HEARTWOOD_CLUSTER_ID: compose
    HEARTWOOD_CLUSTER_PEERS: node-1:6381 node-2:6381 node-3:6381
    HEARTWOOD_NODE_ID: auto
    HEARTWOOD_TLS_PEERS: require
    HEARTWOOD_TLS_CERT_FILE: /tls/node.crt
    HEARTWOOD_TLS_KEY_FILE: /tls/node.key
    HEARTWOOD_TLS_CA_CERT_FILE: /tls/ca.crt
    HEARTWOOD_PUBLISH_UNCERTAIN: zero
    HEARTWOOD_PROXY_PORT: "6380"
    HEARTWOOD_ADMIN_PORT: "7300"
    HEARTWOOD_ADMIN_BIND: "*"
    HEARTWOOD_ADMIN_TOKEN: ${REDISCLI_AUTH:?set it to a password}
    HEARTWOOD_REQUIREPASS: ${REDISCLI_AUTH:?set it to a password}
  depends_on:
    certs: {condition: service_completed_successfully}
  # A node sizes itself from this limit.
  mem_limit: 1g
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 90s

services:
  # Creates the certificate with which the nodes prove themselves to each other, and exits.
  # Its volume gives access to all data, so mount it in no other service.
  certs:
    image: heartwood:@version@
    pull_policy: never
    command: certs --out /data --days 3650 node-1 node-2 node-3
    network_mode: none
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    volumes: ["tls:/data"]
  node-1:
    <<: *node
    hostname: node-1
    ports: ["127.0.0.1:7101:6380", "127.0.0.1:7301:7300"]
    volumes: ["node-1:/data", "tls:/tls:ro"]
  node-2:
    <<: *node
    hostname: node-2
    ports: ["127.0.0.1:7102:6380", "127.0.0.1:7302:7300"]
    volumes: ["node-2:/data", "tls:/tls:ro"]
  node-3:
    <<: *node
    hostname: node-3
    ports: ["127.0.0.1:7103:6380", "127.0.0.1:7303:7300"]
    volumes: ["node-3:/data", "tls:/tls:ro"]

volumes:
  node-1:
  node-2:
  node-3:
  tls:

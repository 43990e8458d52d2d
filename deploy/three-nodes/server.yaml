# One Trireme server. Copy to /etc/trireme/server.yaml on each of the three machines; only `name`,
# `api-bind` and `api-advertise` differ between them. `trireme server --config FILE` reads it; any key can be
# given as --key=value too, which wins. An unknown key stops the start.

# This server's name: one of the keys of `members`.
name: server-1

# Names the cluster. A data folder that belongs to another cluster is refused. Choose once
# (`uuidgen`), use on all three, never change.
cluster-id: 00000000-0000-0000-0000-000000000000

# Log and state of the store. Has no default. Needs a disk that honours fsync; nothing else may
# write here. A restore builds the folder beside its place, so the folder above it is the server's
# too; a disk of its own is mounted there, at /var/lib/trireme.
data-dir: /var/lib/trireme/store

# Certificates, PEM:
#   ca.crt                                   the API's authority
#   NAME-apiserver.crt, NAME-apiserver.key   what this server shows to API clients
#   NAME-kubelet-client.crt, …key            what this server shows to kubelets
#   raft-ca.crt                              the store's authority, a different one
#   NAME-raft.crt, NAME-raft.key             what this server shows to its peers, and they to it
#   etcd-ca.crt                              the authority of etcd's clients, a third one
#   NAME-etcd.crt, NAME-etcd.key             what this server shows to etcd's clients
#   front-proxy-ca.crt                       the authority that aggregated API servers trust, a fourth
#   NAME-front-proxy.crt, NAME-front-proxy.key   what this server shows to them. Without these three
#                                            files they take all requests for anonymous ones
#   sa.key, sa.pub                           what signs service account tokens, the same on all servers, and
#                                            the public keys whose tokens count, that of sa.key first
#   ca.key                                   on all servers, to sign approved certificate signing requests. Nodes
#                                            need it in order to join
pki-dir: /etc/trireme/pki

# Every server and the address its store member listens on (mutual TLS).
members:
  server-1: 192.0.2.11:2380
  server-2: 192.0.2.12:2380
  server-3: 192.0.2.13:2380

# Whether this server, as long as it has no data, waits to be taken into a cluster that is there
# (`trireme store member add`), instead of making a new one with the other members. `members` then needs no
# more than this server. Take it out again once the server is promoted: with it, one that has lost its disk
# would come back as if it were new, and not be told that its data are missing.
# join: false

# Where the API server listens, and where others reach it (default: api-bind, or for 0.0.0.0 the
# address of the default route's interface). The second is this server's endpoint of the Service
# `kubernetes` while it runs: of the family of the first `service-cidr`, the same port on all servers.
# A loopback address is not told.
api-bind: 0.0.0.0:6443
api-advertise: 192.0.2.11:6443

# How many connections the API server has at a time: one or two a node, and those of other clients. More are closed
# at once and counted (trireme_apiserver_connections_refused_total). Each takes up to 40 KiB of the heap. On one server
# that is left of three, all nodes must find a place; the unit's LimitNOFILE must be higher.
# api-connections-max: 8192

# Where the store answers etcd's clients (etcdctl and others), who need a certificate of etcd-ca
# and may then read and write everything, past the API's rules. Without this line it does not.
etcd-bind: 127.0.0.1:2379

# Where clients on other machines reach each server's etcd-bind, if they do; `etcdctl member list`
# tells them.
# etcd-members:
#   server-1: 192.0.2.11:2379
#   server-2: 192.0.2.12:2379
#   server-3: 192.0.2.13:2379

# etcd's limits of the same names, for its clients: the largest write (64KiB to 3MiB), the operations of a kind in
# one transaction (at most 1024; above 128 only once all servers are of a version that knows this key), and how long
# a watch that asks for progress waits for it.
# max-request-bytes: 1536KiB
# max-txn-ops: 128
# watch-progress-notify-interval: 10m

# What keys, values and history of the store may take, uncompressed; equal on all servers. When three
# quarters are reached, old history is given up; when all is, creates and updates are refused (507; for
# etcd's clients the NOSPACE alarm) until there is space again. Reads and deletes always go on. The disk
# needs about three times as much: state, snapshot and log. 16MiB to 1048576GiB, or bytes.
# The heap limits the number of objects as well: docs/limits.md says how to size it.
# quota-backend-bytes: 2GiB

# How much history stays for watches and lists that resume: periodic, by age, or revision, by number (then
# auto-compaction-retention is a number and has no default). 0 keeps all until the quota nears.
# auto-compaction-mode: periodic
# auto-compaction-retention: 5m

# Bearer tokens, one `token,user,uid,"group1,group2"` a line. Optional.
# token-file: /etc/trireme/tokens.csv

# Who signs service account tokens, and whom those are for that name nobody (default: the issuer); equal on all
# servers. With an https URL, others find the keys at /.well-known/openid-configuration there, whose
# jwks_uri is https://API-ADVERTISE/openid/v1/jwks unless given here.
# service-account-issuer: https://kubernetes.default.svc.cluster.local
# api-audiences: [https://kubernetes.default.svc.cluster.local]
# service-account-jwks-uri: https://api.example.org/openid/v1/jwks

# Pods' tokens for the API servers count for a year, although the pod is told of an hour: programs that read
# the file only once go on.
# service-account-extend-token-expiration: true

# Services get their cluster addresses from here: an IPv4 range, an IPv6 range, or one of each with a comma
# between them, the usual one first. Equal on all servers. ServiceCIDR objects add more. Default 10.0.0.0/24.
# The tenth address is the cluster DNS of the nodes; a Service gets it only if it asks for it.
# service-cidr: 10.0.0.0/24

# Services of type LoadBalancer get their addresses from here: networks, without their first and last address,
# and spans. Bringing the traffic for these addresses to the nodes is your network's part. Equal on all servers.
# Without this line such Services are left to others, as are those with a loadBalancerClass.
# load-balancer-pool: [192.0.2.64/26, 192.0.2.200-192.0.2.220, "2001:db8:1::/112"]

# Each node gets a range of pod addresses of its own, in its spec.podCIDRs: a /24 (IPv4), a /64 (IPv6) of this
# range, or of one range of each family, the usual one first. Equal on all servers. Without this line nodes get none;
# many network plugins see to that themselves.
# cluster-cidr: 10.244.0.0/16
# node-cidr-mask-size-ipv4: 24
# node-cidr-mask-size-ipv6: 64

# Whether pods may have privileged containers. Network and storage plugins need it. Default true.
# allow-privileged: true

# Switches by the names of kube-apiserver's --feature-gates; equal on all servers. The one there is lets StatefulSets have
# spec.updateStrategy.rollingUpdate.maxUnavailable. Default false.
# feature-gates: [MaxUnavailableStatefulSet=true]

# The networks in which the API server may call others: kubelets (logs, exec, port-forward), pods and Services
# behind its proxies, webhooks, aggregated API servers. Cluster addresses can overlap real networks, so by default
# it calls this machine alone, and looks up no names.
# allowed-destinations: [127.0.0.0/8, "::1/128", 192.0.2.0/24, 10.244.0.0/16]

# Which of a node's addresses its kubelet is called at. The certificates are pki-dir/NAME-kubelet-client.crt,
# which is shown, and pki-dir/ca.crt, which must have signed the kubelet's.
# kubelet-preferred-address-types: [Hostname, InternalDNS, InternalIP, ExternalDNS, ExternalIP]

# Leadership of the controller manager and of the scheduler. A leader that cannot renew for
# lease-renew-deadline stops; another may lead after lease-duration.
# lease-duration: 8s
# lease-renew-deadline: 6s
# lease-retry-period: 1s

# What follows is named as the options of kube-controller-manager, and must be equal on all servers.

# Which controllers run: "*" stands for all that are not named, -NAME for one that does not run. Default: all.
# control-loops/README.md lists them.
# controllers: ["*", -ttl-after-finished-controller]

# A node whose Lease has not been renewed for so long becomes NotReady and is tainted; the second is for one that never
# posted its status. A kubelet renews every 10 s.
# node-monitor-grace-period: 40s
# node-startup-grace-period: 60s

# How many of a zone's lost nodes a second begin to lose their pods. A small zone of which most nodes are lost keeps its pods,
# a large one has a tenth of this pace. 0 for none at all. Kubernetes has 0.1.
# node-eviction-rate: 1

# How many finished pods may be kept before the oldest are deleted; 0 for all.
# terminated-pod-gc-threshold: 12500

# How often autoscalers are looked at, how long a higher count holds before they scale down, how far a metric may be from its
# target, and how long a pod's CPU and readiness are doubted after its start.
# horizontal-pod-autoscaler-sync-period: 15s
# horizontal-pod-autoscaler-downscale-stabilization: 5m
# horizontal-pod-autoscaler-tolerance: 0.1
# horizontal-pod-autoscaler-cpu-initialization-period: 5m
# horizontal-pod-autoscaler-initial-readiness-delay: 30s

# Configuration of one Trireme server. Copy it to /etc/trireme/server.yaml on each of the three machines;
# only `name` and `api-advertise` differ between them. `trireme server --config FILE` reads it.
# Any key can also be passed as --key=value, which overrides the file. An unknown key is an error.

# This server's name: one of the keys of `members`.
name: server-1

# Identifies the cluster. A server rejects a data directory that belongs to another cluster. Generate it
# once (`uuidgen`), use it on all servers and never change it.
cluster-id: 00000000-0000-0000-0000-000000000000

# The store's Raft log and state. Required. The disk must honour fsync, and nothing else may write here.
# A restore builds the directory next to its final location, so the server must own the parent directory
# too. Mount a dedicated disk at that parent, /var/lib/trireme.
data-dir: /var/lib/trireme/store

# Certificates and keys, in PEM format:
#   ca.crt                                   the cluster CA
#   NAME-apiserver.crt, NAME-apiserver.key   the API server's serving certificate
#   NAME-kubelet-client.crt, …key            the client certificate for kubelets
#   raft-ca.crt                              the CA of the Raft peers
#   NAME-raft.crt, NAME-raft.key             the Raft peer certificate (server and client)
#   etcd-ca.crt                              the CA of the etcd API and its clients
#   NAME-etcd.crt, NAME-etcd.key             the etcd API's serving certificate
#   front-proxy-ca.crt                       the CA that aggregated API servers trust
#   NAME-front-proxy.crt, NAME-front-proxy.key   the client certificate for aggregated API servers. Without
#                                            these three files they treat all requests as anonymous
#   sa.key, sa.pub                           the service account signing key, identical on all servers, and
#                                            the public keys that verify tokens, that of sa.key first
#   ca.key                                   signs approved certificate signing requests. It must be on all
#                                            servers for nodes to join
#   encryption.key                           encrypts Secrets in the store, and is identical on all servers
#   recovery.key                             seals the CAs and keys beside each backup. Keep a copy elsewhere
# The four CAs are separate. With their keys here, the server renews its certificates. It reloads replaced files.
pki-dir: /etc/trireme/pki

# Every server and its Raft peer address (mutual TLS).
members:
  server-1: 192.0.2.11:2380
  server-2: 192.0.2.12:2380
  server-3: 192.0.2.13:2380

# If true, a server without data waits to be added to an existing cluster (`trireme store member add`) instead
# of bootstrapping a new one. `members` then only needs to list this server. Remove the key once the server is
# promoted. Otherwise a server that loses its disk comes back as a new one, and the data loss is not reported.
# join: false

# The API server's listen address, and the address that it advertises (default: api-bind, or for 0.0.0.0 the
# address of the default route's interface). The advertised address is this server's endpoint in the
# `kubernetes` Service. It must have the IP family of the first `service-cidr` and the same port on all servers.
# A loopback address is not published.
api-bind: 0.0.0.0:6443
api-advertise: 192.0.2.11:6443

# An unused address of the servers' subnet, which one ready server holds for the API. Must be equal on all servers.
# The server then needs two capabilities (docs/tasks/load-balancers.md).
# api-virtual-ip: 192.0.2.10

# Names and addresses that the server adds to its API certificate, if it has the CA's key.
# tls-san: [k8s.example.org]

# Declares that clients reach the API through your load balancer. HA level 3 needs this, or a virtual IP.
# api-load-balanced: true

# The API server's connection limit. Each node uses one or two connections, and each connection takes up to 40 KiB
# of heap. Excess connections are closed at once and counted (trireme_apiserver_connections_refused_total). Size it
# so that a single server can serve all nodes, and keep the unit's LimitNOFILE higher. The default follows the heap.
# api-connections-max: 8192

# The etcd API's listen address; without this key it is disabled. Clients (etcdctl and others) need a certificate
# from etcd-ca. They can read and write everything, bypassing the API server's checks.
etcd-bind: 127.0.0.1:2379

# Each server's etcd API address for clients on other machines. `etcdctl member list` reports these addresses.
# etcd-members:
#   server-1: 192.0.2.11:2379
#   server-2: 192.0.2.12:2379
#   server-3: 192.0.2.13:2379

# The etcd API's limits, named as in etcd: the largest write (64KiB to 3MiB), the operations of each kind in one
# transaction (at most 1024; above 128 only once all servers run a version that supports this key), and the
# interval of progress notifications for watches that request them.
# max-request-bytes: 1536KiB
# max-txn-ops: 128
# watch-progress-notify-interval: 10m

# The quota for the store's keys, values and history, uncompressed; must be equal on all servers. At 75% the store
# compacts old history. At 100% it rejects creates and updates (HTTP 507; the NOSPACE alarm in the etcd API) until
# space is freed. Reads and deletes always work. The disk needs about three times the quota for the state, the
# snapshot and the log. From 16MiB to 1048576GiB, or a number of bytes.
# The heap also limits the number of objects: docs/reference/limits.md explains how to size it.
# quota-backend-bytes: 2GiB

# How much history is kept for watches and paginated lists: by age (periodic) or by count (revision; then
# auto-compaction-retention is a number and is required). 0 keeps all history until the store nears its quota.
# auto-compaction-mode: periodic
# auto-compaction-retention: 5m

# After an upgrade, the cluster version is raised once every server has run for this long; then none can be
# rolled back. With never, it waits for `trireme upgrade finish`.
# upgrade-finish-after: 10m

# A server with damaged or lost data copies it again from a healthy quorum, at most once per interval.
# self-repair: true
# self-repair-interval: 1h

# Scheduled backups: the directory (default: `backups` beside data-dir), the interval (0 switches them off), and
# how many this server keeps.
# backup-dir: /var/lib/trireme/backups
# backup-interval: 6h
# backup-retention: 8

# The archive of changes, in backup-dir: how far back it reaches (0 switches it off), its size limit, where a
# sealed copy goes and for how long, and how often a restore is rehearsed.
# archive-retention: 24h
# archive-max-bytes: 4GiB
# archive-url: s3://backups/prod?region=eu-west-1&credentials=/etc/trireme/s3-credentials
# archive-url-retention: 168h
# archive-upload-interval: 1500ms
# archive-rehearsal-interval: 24h

# Static bearer tokens, one `token,user,uid,"group1,group2"` per line. Optional.
# token-file: /etc/trireme/tokens.csv

# An AuthorizationConfiguration, which adds webhooks to the authorizers Node and RBAC. Optional; the same on all servers.
# authorization-config: /etc/trireme/authorization.yaml

# OpenID Connect issuers, as an AuthenticationConfiguration. Optional.
# authentication-config: /etc/trireme/authentication.yaml

# The audit policy (default: metadata of writes) and log (default: audit/NAME.log beside data-dir; none switches it off).
# audit-policy-file: /etc/trireme/audit-policy.yaml
# audit-log-path: /var/lib/trireme/audit/audit.log

# The issuer of service account tokens, and the audiences of tokens that request none (default: the issuer); must
# be equal on all servers. With an https issuer, OIDC discovery is at /.well-known/openid-configuration. Its
# jwks_uri defaults to https://API-ADVERTISE/openid/v1/jwks.
# service-account-issuer: https://kubernetes.default.svc.cluster.local
# api-audiences: [https://kubernetes.default.svc.cluster.local]
# service-account-jwks-uri: https://api.example.org/openid/v1/jwks

# Makes pods' tokens for the API server valid for a year, although the reported expiry is one hour, so that
# programs that read the token file only once keep working.
# service-account-extend-token-expiration: true

# The range of Service cluster IPs: an IPv4 range, an IPv6 range, or one of each separated by a comma, the primary
# one first. Must be equal on all servers. ServiceCIDR objects add more ranges. Default 10.0.0.0/24.
# The tenth address is reserved for the cluster DNS; a Service gets it only by requesting it.
# service-cidr: 10.0.0.0/24

# The addresses for Services of type LoadBalancer: networks (without their first and last address) and ranges.
# The agents announce them on the local network. Must be equal on all servers.
# Without this key such Services are left to another controller, as are those with a loadBalancerClass.
# load-balancer-pool: [192.0.2.64/26, 192.0.2.200-192.0.2.220, "2001:db8:1::/112"]

# The range of pod addresses, or one range of each IP family, the primary one first. Each node gets a /24 (IPv4) or
# a /64 (IPv6) of it in spec.podCIDRs. Must be equal on all servers. Without this key nodes get no pod CIDR;
# many network plugins allocate their own.
# cluster-cidr: 10.244.0.0/16
# node-cidr-mask-size-ipv4: 24
# node-cidr-mask-size-ipv6: 64

# How pods' packets travel between nodes: routes, vxlan or wireguard. Must be equal on all servers. Default routes.
# pod-network: routes

# Whether pods may have privileged containers. Network and storage plugins need it. Default true.
# allow-privileged: true

# An AdmissionConfiguration with the defaults and exemptions of Pod Security, and the one optional admission plugin.
# admission-control-config-file: /etc/trireme/admission.yaml
# enable-admission-plugins: [AlwaysPullImages]

# Feature gates, named as in kube-apiserver's --feature-gates; must be equal on all servers. The only gate enables
# spec.updateStrategy.rollingUpdate.maxUnavailable for StatefulSets. Default false.
# feature-gates: [MaxUnavailableStatefulSet=true]

# The networks that the API server may connect to: kubelets (logs, exec, port-forward), proxied pods and Services,
# webhooks and aggregated API servers. Cluster addresses can overlap real networks, so by default it connects
# only to this machine and resolves no host names. The entry kubelets allows kubelets in any network.
# allowed-destinations: [127.0.0.0/8, "::1/128", 192.0.2.0/24, 10.244.0.0/16]

# The order in which a node's addresses are preferred for connecting to its kubelet. The API server presents
# pki-dir/NAME-kubelet-client.crt and verifies the kubelet's certificate with pki-dir/ca.crt.
# kubelet-preferred-address-types: [Hostname, InternalDNS, InternalIP, ExternalDNS, ExternalIP]

# Leader election for the controller manager and the scheduler. A leader that cannot renew its Lease within
# lease-renew-deadline stops; another server can take over after lease-duration, or after a quarter of it (at
# least 2s) if the leader's server does not respond at all.
# lease-duration: 8s
# lease-renew-deadline: 6s
# lease-retry-period: 1s

# The keys below are named after kube-controller-manager's flags and must be equal on all servers.

# The controllers to run: "*" enables all that are not listed, -NAME disables one. Default: all.
# docs/reference/kubernetes-compatibility.md lists them.
# controllers: ["*", -ttl-after-finished-controller]

# With fast, a lost node's pods run elsewhere within 15 s instead of 6 minutes. Read docs/concepts/high-availability.md first.
# node-failover: standard

# With watchdog, a node resets itself if it can neither renew its Lease nor unmount the volumes of its fenced pods.
# Read docs/concepts/stateful-failover.md first.
# node-fence: off

# A node that has not renewed its Lease for this long becomes NotReady and is tainted. The second key applies to
# nodes that never posted a status. A kubelet renews its Lease every 10 s.
# node-monitor-grace-period: 50s
# node-startup-grace-period: 60s

# The number of failed nodes per second and zone whose pods are evicted. If most nodes of a zone have failed, a
# small zone stops evicting and a large one uses a tenth of this rate. 0 disables eviction. Kubernetes' default is 0.1.
# node-eviction-rate: 1

# The number of terminated pods to keep before the oldest are deleted; 0 keeps all.
# terminated-pod-gc-threshold: 12500

# The horizontal pod autoscaler's sync period, its scale-down stabilization window, the tolerated deviation of a
# metric from its target, and how long after a pod's start its CPU samples and readiness changes are not trusted.
# horizontal-pod-autoscaler-sync-period: 15s
# horizontal-pod-autoscaler-downscale-stabilization: 5m
# horizontal-pod-autoscaler-tolerance: 0.1
# horizontal-pod-autoscaler-cpu-initialization-period: 5m
# horizontal-pod-autoscaler-initial-readiness-delay: 30s

# Do not serve metrics.k8s.io, which kubectl top and autoscalers read. See docs/tasks/monitoring.md.
# disable-metrics-server: false

# A KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1) with profiles, plugins and extenders.
# See docs/reference/scheduler.md.
# scheduler-config: /etc/trireme/scheduler.yaml

# Run no built-in scheduler, so that a kube-scheduler of your own takes its place.
# disable-scheduler: false

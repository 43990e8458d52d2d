# Values for generated fields. The first pattern that matches "Definition.field" wins, and its first two values are the usual ones.
# For a map, "Definition.field" gives the values and "Definition.field{}" the keys.
fields:
  '.*\.annotations\{\}': [a, example.org/b, seccomp.security.alpha.kubernetes.io/pod, container.seccomp.security.alpha.kubernetes.io/a,
    container.apparmor.security.beta.kubernetes.io/a, scheduler.alpha.kubernetes.io/critical-pod, scheduler.alpha.kubernetes.io/tolerations,
    scheduler.alpha.kubernetes.io/taints, scheduler.alpha.kubernetes.io/preferAvoidPods, security.alpha.kubernetes.io/sysctls,
    controller.kubernetes.io/pod-deletion-cost, kubernetes.io/config.mirror, volume.beta.kubernetes.io/storage-class,
    volume.beta.kubernetes.io/mount-options, kubernetes.io/ingress.class, service.kubernetes.io/topology-aware-hints,
    service.kubernetes.io/topology-mode, service.beta.kubernetes.io/load-balancer-source-ranges, kubernetes.io/enforce-mountable-secrets,
    kubernetes.io/service-account.name, deprecated.daemonset.template.generation, api-approved.kubernetes.io]
  '.*\.annotations': [a, "1", "true", runtime/default, unconfined, localhost/a, localhost/../a, 192.0.2.0/24, "[]", "+1"]
  '.*\.(labels|matchLabels|nodeSelector|selector)\{\}|.*\.(key|topologyKey|topologyKeys|matchLabelKeys|mismatchLabelKeys)': [a, b,
    kubernetes.io/hostname, metadata.name, beta.kubernetes.io/os, failure-domain.beta.kubernetes.io/zone, node-role.kubernetes.io/master,
    pod-security.kubernetes.io/enforce, pod-security.kubernetes.io/warn-version, job-name, batch.kubernetes.io/controller-uid]
  '(Secret|ConfigMap)\..*\{\}': [a, b, tls.crt, .dockerconfigjson, .dockercfg, username, ssh-privatekey, ..a, a/b]
  'Secret\.type': [Opaque, kubernetes.io/tls, kubernetes.io/dockerconfigjson, kubernetes.io/dockercfg, kubernetes.io/basic-auth,
    kubernetes.io/ssh-auth, kubernetes.io/service-account-token]
  '(Device|DeviceRequestAllocationResult|CapacityRequirements)\..*\{\}|.*\.(matchAttribute|distinctAttribute)': [a, example.org/b, a-b, a/b/c]
  '.*\.(limits|requests|hard|used|capacity|allocatable|allocatedResources|allocatedResourceStatuses|overhead|podFixed|min|max|default|defaultRequest|maxLimitRequestRatio)\{\}|.*Resource(Metric|Resize).*\.(name|resourceName)':
    [cpu, memory, storage, ephemeral-storage, hugepages-2Mi, hugepages-a, example.org/gpu, pods, requests.cpu, limits.memory, count/pods, kubernetes.io/a, requests.example.org/gpu]
  '.*\.(ip|hostIP|podIP|nameservers|clusterIP|clusterIPs|externalIPs|loadBalancerIP|addresses|address)': [192.0.2.1, 192.0.2.2, "2001:db8::1",
    "2001:DB8:0::1", 192.0.02.1, "::ffff:192.0.2.1", 127.0.0.1, 0.0.0.0, 169.254.0.1, 224.0.0.1, "fe80::1%a", None]
  '.*\.(cidr|cidrs|except|podCIDR|podCIDRs|loadBalancerSourceRanges|ips)': [192.0.2.0/24, 192.0.2.0/25, "2001:db8::/64", 192.0.2.1/24,
    192.0.02.0/24, " 192.0.2.0/24", "::ffff:192.0.2.0/120", "2001:DB8::/64", 192.0.2.0/33, 192.0.2.0/024]
  '.*\.(image|reference)': ["a:1", a, "a:latest", "A:1", "<a>", " a", "localhost:5000/a", "a:", "a@sha256:1", "a/b_c-d:E.f",
    "a@sha256:0000000000000000000000000000000000000000000000000000000000000000"]
  '.*\.fieldPath': [metadata.name, "metadata.labels['a']", metadata.annotations, "metadata.annotations['A B']", spec.nodeName, spec.host, status.podIPs, status.phase, .a]
  'ResourceFieldSelector\.resource': [limits.cpu, requests.memory, limits.hugepages-2Mi, limits.ephemeral-storage, cpu]
  '(KeyToPath|DownwardAPIVolumeFile|.*Projection|FileKeySelector)\..*[pP]ath|.*\.(subPath|subPathExpr|directory|localhostProfile)': [a, b, a/b, /a, ../a, ..a, a/]
  '.*\.(jsonPath|specReplicasPath|statusReplicasPath|labelSelectorPath)': [.a, .spec.a, .status.a, ".b[0]", .metadata.name, a]
  '.*\.(path|mountPath|devicePath|nonResourceURLs)': [/a, /b, /, /a/, /a//b, /a/../b, a, "/a/*", "/*a", "*", "/a%2fb", "/a:b"]
  '.*\.url': ["https://127.0.0.1:1", "https://127.0.0.1:1/a", "http://a", "https://a@b", "https://a?b", "https://a#b", "https://", "https://a:b", "https://a b", "https://[::1"]
  '.*\.(host|hosts|hostname|hostnames|searches|externalName|hostnameOverride)': [a, a.example.org, "*.example.org", "a.*.org", example.org., 192.0.2.1, a_b, .]
  '.*\.(expression|rule|valueExpression|messageExpression)': ["true", "'a'", "1", "null", " true "]
  '.*\.schedule': ["* * * * *", "@daily", "TZ=UTC * * * * *", "0 0 31 2 *", "@every 1s", "60 * * * *", "*/0 * * * *", "? * * jan mon", "* * * *"]
  '.*\.timeZone': [UTC, Europe/Berlin, Local, europe/berlin, Nowhere/City]
  '.*\.(succeededIndexes|completedIndexes|failedIndexes)': ["0", "1-3,5", "3-1", "1,1", "10", "1-"]
  '.*\.(apiVersion|apiVersions|apiGroups|group)': [v1, apps/v1, example.org, "*", a/b/c]
  '.*\.(admissionReviewVersions|conversionReviewVersions|version|storedVersions)': [v1, v1beta1, v2, 1.0.0]
  '.*\.apiGroup': [rbac.authorization.k8s.io, example.org]
  '.*\.(resources|verbs|namespaces)': [pods, get, "*", "*/*", "pods/*", "*/status", pods/status]
  '.*\.kind': [User, ServiceAccount, Group, Role, ClusterRole, PersistentVolumeClaim, ReplicationController]
  '.*\.(signerName|controller|provisioner|managedBy|loadBalancerClass|extendedResourceName)': [example.org/a, example.org/b, a, kubernetes.io/legacy-unknown, kubernetes.io/a, a.b/c/d]
  '.*\.finalizers': [example.org/a, kubernetes, orphan, foregroundDeletion, a, example.org]
  'Sysctl\.name': [kernel.shm_rmid_forced, net.ipv4.ip_forward, kernel/sem, a..b]
  'Capabilities\..*': [NET_ADMIN, ALL, CAP_SYS_ADMIN]
  '.*\.operator': [In, Exists, NotIn, DoesNotExist, Gt, Equal]
  '.*\.effect': [NoSchedule, NoExecute, PreferNoSchedule, None]
  '.*\.restartPolicy': [Always, Never, OnFailure, NotRequired, RestartContainer]
  'ContainerRestartRule\.action': [Restart, RestartAllContainers]
  '.*Condition.*\.status': ["True", "False", Unknown]
  '.*Condition.*\.type|.*\.conditionType': [Ready, Complete, Failed, FailureTarget, SuccessCriteriaMet, Suspended, Approved, Denied]
  '.*Metric.*\.type': [Resource, Pods, Object, External, ContainerResource, Value, AverageValue, Utilization]
  'HPAScalingPolicy\.type|.*\.selectPolicy': [Pods, Percent, Max, Disabled]
  'JSONSchemaProps\.type|CustomResourceColumnDefinition\.type': [string, object, array, integer, number, boolean, date, "null"]
  '.*\.format': [int32, date-time, byte, uri, k8s-short-name, a]
  '.*\.x-kubernetes-(list|map)-type': [atomic, set, map, granular]
  'LimitRangeItem\.type': [Container, Pod, PersistentVolumeClaim, example.org/a]
  '.*\.type': [Normal, Warning, Limited, Exempt, Queue, Reject, ByUser, InternalIP]
  'PodOS\.name': [linux, windows]
  '.*\.(scope|strategy)': [Namespaced, Cluster, Namespace, None, Webhook, OldestEmulationVersion, example.org/a, "*"]
  '.*\.(whenDeleted|whenScaled)': [Retain, Delete]
  '.*\.(trafficDistribution|ipMode)': [PreferSameZone, VIP, PreferClose, PreferSameNode, Proxy]
  '.*\.(recursiveReadOnly|seLinuxChangePolicy|fsGroupPolicy|volumeLifecycleModes|parameterNotFoundAction)': [Enabled, Recursive, IfPossible, Disabled, MountOption, File, Ephemeral, Allow]
  '.*\.(iqn|initiatorName)': ["iqn.2001-04.org.example:a", eui.0123456789ABCDEF, naa.1, iqn.a]
  '.*\.runAsUserName': [a, 'a\b', 'a\b\c', "a:b", .]
  '.*\.keyType': [ED25519, RSA3072]
strings: ["", A, a.b, a/b, -a, "a b", a_b, "1", "*", .., "a=b", "a%", "ä", " ", "a\nb", system-a, system-node-critical, exempt,
  aaaaaaaaaaaaaaaa, aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa]
integers: [1, 2, 0, -1, 10, 80, 101, 511, 512, 600, 3601, 30001, 65535, 65536, 86401, 100001, 1000000001, 2147483647]
numbers: [1, 0.5, 0, -1, 1.5, 0.3, 1.0e+30]
quantities: ["1", 2Mi, 100m, "0", "-1", 1500m, 1Gi, "1e3", "0.0001", 1.5Ki, 1m, "4294967297", 10E]
intOrStrings: [1, 2, 0, -1, 65536, a, 50%, 0%, 100%, 101%, -1%, "1", "", A_b]
bytes: [YQ==, e30=, ""]
anything: [{a: a}, a, 1, {}, [], [a], true, 1.5, null]
